mutation: known-by-delivery
system: outbox-jetstream
title: the inbox deduplicates by delivery id, which changes with each delivery
edit:
  package: ./examples/systems/outbox/jetstream
  function: (*delivery).Message
  code:
    old: d.message.Headers().Get(broker.MsgIDHeader)
    new: d.ID()
fails:
  - {scenario: JS4, check: ledger}
  - {scenario: JS4, check: inbox}
  - {scenario: JC3, check: bookings by the second consumer}
  - {scenario: JC3, check: inbox}
also: [JS3, JS6, JS8]
