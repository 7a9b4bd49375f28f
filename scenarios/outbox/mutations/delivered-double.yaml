mutation: delivered-double
system: outbox
title: each message is written into the queue twice
edit:
  package: ./examples/systems/outbox
  function: insertDelivery
  code:
    old: VALUES ($1, $2) RETURNING
    new: VALUES ($1, $2), ($1, $2) RETURNING
fails:
  - {scenario: OK, check: deliveries}
also: [CP2, CP4, DL4, DL5, O4, O4-kill-before, SV-booking-after, SV-booking-before]
