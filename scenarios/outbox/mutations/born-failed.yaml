mutation: born-failed
system: outbox
title: a message counts as failed once before anybody has tried to send it
edit:
  package: ./examples/outbox
  function: insertMessage
  code:
    old: INSERT INTO outbox (msg_id, contract_id, amount) VALUES ($1, $2, $3::numeric)
    new: INSERT INTO outbox (msg_id, contract_id, amount, failures) VALUES ($1, $2, $3::numeric, 1)
fails:
  - {scenario: OK, check: outbox failures}
  - {scenario: O2-kill, check: outbox failures}
also: [AW-queue, SV-queue-before]
