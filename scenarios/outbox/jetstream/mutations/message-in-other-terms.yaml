mutation: message-in-other-terms
system: outbox-jetstream
title: a message has its contract's id, and its amount is in cents
edit:
  package: ./examples/systems/outbox
  function: insertMessage
  code:
    old: contract.MessageID, contract.ID, contract.Amount
    new: contract.ID, contract.ID, contract.Amount+"00"
fails:
  - {scenario: JS1, check: inbox}
  - {scenario: JS1, check: ledger}
also: [JS2, JS3, JS4, JS4-before, JS6, JS7]
