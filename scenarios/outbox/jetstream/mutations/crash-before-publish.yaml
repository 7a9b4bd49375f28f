mutation: crash-before-publish
system: outbox-jetstream
title: the publisher exits with status 73 just before it would give the message to the broker
edit:
  package: ./examples/systems/outbox/jetstream
  function: (*Connection).Send
  code:
    old: ack, err := client.Publish(ctx, subject, []byte(message.Payload), broker.WithMsgID(message.ID))
    new: |
      fmt.Println("CRASH before-publish")
      os.Exit(73)
      ack, err := client.Publish(ctx, subject, []byte(message.Payload), broker.WithMsgID(message.ID))
fails:
  - {scenario: JS1, check: publish ended}
  - {scenario: JS9, check: broker messages}
