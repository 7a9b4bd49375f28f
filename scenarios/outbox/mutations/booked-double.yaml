mutation: booked-double
system: outbox
title: each amount is doubled in the ledger
edit:
  package: ./examples/systems/outbox
  function: (*Inbox).addToLedger
  code:
    old: VALUES ($1, ($2::jsonb ->> 'amount')::numeric)
    new: VALUES ($1, 2 * ($2::jsonb ->> 'amount')::numeric)
fails:
  - {scenario: OK, check: ledger}
  - {scenario: OK, check: bookings_off}
also: [CC2, DL1, FOLLOW, ID-same, O4-kill-before, SV-booking-after]
