mutation: crash-after-booking
system: outbox-jetstream
title: the consumer exits with status 73 after inbox and ledger were committed, before it acknowledges
edit:
  package: ./examples/systems/outbox
  function: (*Inbox).book
  code:
    old: return Booked, nil
    new: |
      fmt.Println("CRASH after-booking")
      os.Exit(73)
      return Booked, nil
fails:
  - {scenario: JS1, check: consume ended}
