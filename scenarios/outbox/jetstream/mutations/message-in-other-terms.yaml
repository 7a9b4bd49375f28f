mutation: message-in-other-terms
system: outbox-jetstream
title: a message is known by its contract's id, not by its own, and tells of the amount in cents
edit:
  package: ./examples/outbox
  function: insertMessage
  code:
    old: contract.MessageID, contract.ID, contract.Amount
    new: contract.ID, contract.ID, contract.Amount+"00"
fails:
  - {scenario: JS1, check: inbox}
  - {scenario: JS1, check: ledger}
also: [JS2, JS3, JS4, JS4-before, JS6, JS7]
