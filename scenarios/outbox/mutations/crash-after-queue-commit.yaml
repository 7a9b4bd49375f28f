mutation: crash-after-queue-commit
system: outbox
title: the publisher exits with status 73 after the queue's commit, before it marks the message sent
edit:
  package: ./examples/systems/outbox
  function: (*Publisher).PublishOnce
  code:
    old: if err := p.mark(ctx, held); err != nil {
    new: |
      fmt.Println("CRASH after-queue-commit")
      os.Exit(73)
      if err := p.mark(ctx, held); err != nil {
fails:
  - {scenario: OK, check: publish ended}
