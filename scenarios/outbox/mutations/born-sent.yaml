mutation: born-sent
system: outbox
title: a new message is already marked sent, so it is never sent
edit:
  package: ./examples/systems/outbox
  function: insertMessage
  code:
    old: INSERT INTO outbox (msg_id, contract_id, amount) VALUES ($1, $2, $3::numeric)
    new: INSERT INTO outbox (msg_id, contract_id, amount, sent_at) VALUES ($1, $2, $3::numeric, now())
fails:
  - {scenario: OK, check: unsent after accept}
  - {scenario: SV-accept-after, check: outbox after the loss sent}
also: [ID-changed, ID-same, O1-kill-before, O6, SV-accept-before]
