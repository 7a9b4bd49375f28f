mutation: crash-after-pub-ack
system: outbox-jetstream
title: the publisher exits with status 73 after the broker's PubAck, before it marks the message sent
edit:
  package: ./examples/systems/outbox
  function: (*Publisher).PublishOnce
  code:
    old: if err := p.mark(ctx, held); err != nil {
    new: |
      fmt.Println("CRASH after-pub-ack")
      os.Exit(73)
      if err := p.mark(ctx, held); err != nil {
fails:
  - {scenario: JS1, check: publish ended}
