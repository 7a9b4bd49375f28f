mutation: born-failed
system: outbox
title: a new message starts with one failure
edit:
  package: ./examples/systems/outbox
  function: insertMessage
  code:
    old: INSERT INTO outbox (msg_id, contract_id, amount) VALUES ($1, $2, $3::numeric)
    new: INSERT INTO outbox (msg_id, contract_id, amount, failures) VALUES ($1, $2, $3::numeric, 1)
fails:
  - {scenario: OK, check: outbox failures}
  - {scenario: O2-kill, check: outbox failures}
also: [AW-queue, SV-queue-before]
