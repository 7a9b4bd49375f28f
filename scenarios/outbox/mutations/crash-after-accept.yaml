mutation: crash-after-accept
system: outbox
title: the sender exits with status 73 right after contract and message were committed
edit:
  package: ./examples/systems/outbox
  function: (*Sender).accept
  code:
    old: |
      if err := tx.Commit(ctx); err != nil {
          return false, fmt.Errorf("commit: %w", err)
      }
    new: |
      if err := tx.Commit(ctx); err != nil {
          return false, fmt.Errorf("commit: %w", err)
      }
      fmt.Println("CRASH after-accept")
      os.Exit(73)
fails:
  - {scenario: OK, check: accept ended}
