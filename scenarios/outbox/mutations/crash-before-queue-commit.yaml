mutation: crash-before-queue-commit
system: outbox
title: the publisher exits with status 73 just before it would commit the delivery
edit:
  package: ./examples/systems/outbox
  function: (*Queue).Send
  code:
    old: if err := tx.Commit(ctx); err != nil {
    new: |
      fmt.Println("CRASH before-queue-commit")
      os.Exit(73)
      if err := tx.Commit(ctx); err != nil {
fails:
  - {scenario: O2, check: deliveries}
