mutation: crash-before-accept
system: outbox
title: the sender exits with status 73 just before it would commit contract and message
edit:
  package: ./examples/systems/outbox
  function: (*Sender).accept
  code:
    old: if err := tx.Commit(ctx); err != nil {
    new: |
      fmt.Println("CRASH before-accept")
      os.Exit(73)
      if err := tx.Commit(ctx); err != nil {
fails:
  - {scenario: O1, check: contracts}
  - {scenario: O1, check: unsent}
