mutation: message-in-other-terms
system: outbox
title: a message has its contract's id, and its amount is in cents
edit:
  package: ./examples/systems/outbox
  function: insertMessage
  code:
    old: contract.MessageID, contract.ID, contract.Amount
    new: contract.ID, contract.ID, contract.Amount+"00"
fails:
  - {scenario: OK, check: unsent after accept}
  - {scenario: OK, check: ledger}
  - {scenario: FO-queue, check: queue after the failover}
  - {scenario: FO-receiver, check: ledger before the failover}
also: [CP4, DL4, O3, O5, ONC2, PG-sender, SV-accept-after, SV-booking-before, SV-booking-silent,
       SV-queue-after]
