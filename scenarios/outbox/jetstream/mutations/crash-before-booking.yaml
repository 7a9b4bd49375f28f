mutation: crash-before-booking
system: outbox-jetstream
title: the consumer exits with status 73 just before it would commit inbox and ledger
edit:
  package: ./examples/systems/outbox
  function: (*Inbox).book
  code:
    old: if err := tx.Commit(ctx); err != nil {
    new: |
      fmt.Println("CRASH before-booking")
      os.Exit(73)
      if err := tx.Commit(ctx); err != nil {
fails:
  - {scenario: JS1, check: consume ended}
  - {scenario: JS10, check: ledger after the crash}
  - {scenario: JC2, check: inbox}
