mutation: known-by-delivery
system: outbox
title: the inbox deduplicates by delivery id, which changes with each delivery
edit:
  package: ./examples/systems/outbox
  function: (*queued).Message
  code:
    old: return d.message
    new: |
      return Message{ID: d.ID(), Payload: d.message.Payload}
fails:
  - {scenario: CC1, check: ledger}
  - {scenario: O5, check: inbox at the end}
also: [CC1-conflict, IR1]
