mutation: accepted-double
system: outbox
title: an accepted contract is written a second time, under another id
edit:
  package: ./examples/systems/outbox
  function: insertContract
  code:
    old: 'INSERT INTO contract (id, amount) VALUES ($1, $2::numeric)'
    new: |
      INSERT INTO contract (id, amount) VALUES ($1, $2::numeric), ($1 || '+', $2::numeric)
fails:
  - {scenario: OK, check: contracts}
  - {scenario: OK, check: contracts_without_message}
also: [IR1, O1-kill, O1-kill-before, ONC2, PG-sender, SV-accept-after, SV-accept-before]
