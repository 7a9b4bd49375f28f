mutation: ledger-before-inbox
system: outbox
title: the booking is committed before the inbox row, so a crash between the two books it twice
edits:
  - package: ./examples/systems/outbox
    function: (*Inbox).book
    code:
      old: |
        if err := i.remember(ctx, tx, message); err != nil {
            return "", err
        }
      new: ""
  - package: ./examples/systems/outbox
    function: (*Inbox).book
    code:
      old: |
        if err := tx.Commit(ctx); err != nil {
            return "", fmt.Errorf("commit the booking: %w", err)
        }
      new: |
        if err := tx.Commit(ctx); err != nil {
            return "", fmt.Errorf("commit the booking: %w", err)
        }
        if tx, err = begin(ctx, i.database); err != nil {
            return "", err
        }
        if err := i.remember(ctx, tx, message); err != nil {
            return "", err
        }
        if err := tx.Commit(ctx); err != nil {
            return "", err
        }
fails:
  - {scenario: O4-kill, check: inbox}
  - {scenario: O5, check: ledger}
