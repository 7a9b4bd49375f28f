mutation: two-transactions
system: outbox
title: the inbox row is committed before the booking, so a crash in between leaves it unbooked forever
edit:
  package: ./examples/systems/outbox
  function: (*Inbox).book
  code:
    old: if err := i.addToLedger(ctx, tx, message); err != nil {
    new: |
      if err := tx.Commit(ctx); err != nil {
          return "", err
      }
      if tx, err = begin(ctx, i.database); err != nil {
          return "", err
      }
      if err := i.addToLedger(ctx, tx, message); err != nil {
fails:
  - {scenario: SEARCH, check: ledger}
  - {scenario: O4-kill, check: ledger}
also: [DL1]
