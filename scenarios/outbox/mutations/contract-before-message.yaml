mutation: contract-before-message
system: outbox
title: the contract is committed before its message, so a crash between the two loses the message
edit:
  package: ./examples/systems/outbox
  function: (*Sender).accept
  code:
    old: if err := insertMessage(ctx, tx, contract); err != nil {
    new: |
      if err := tx.Commit(ctx); err != nil {
          return false, err
      }
      if tx, err = begin(ctx, s.database); err != nil {
          return false, err
      }
      if err := insertMessage(ctx, tx, contract); err != nil {
fails:
  - {scenario: O1-kill, check: outbox after the kill msg_id}
  - {scenario: O1-kill, check: ledger}
