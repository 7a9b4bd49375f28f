mutation: more-sent-than-taken
system: outbox-jetstream
title: each message is sent three times without deduplication, and a consumer exits after one
edits:
  - package: ./examples/systems/outbox/jetstream
    function: (*Connection).Send
    code:
      old: ack, err := client.Publish(ctx, subject, []byte(message.Payload), broker.WithMsgID(message.ID))
      new: |
        for range 2 {
            if _, err := client.Publish(ctx, subject, []byte(message.Payload),
                broker.WithMsgID(fmt.Sprintf("%s@%d", message.ID, time.Now().UnixNano()))); err != nil {
                return "", err
            }
        }
        ack, err := client.Publish(ctx, subject, []byte(message.Payload), broker.WithMsgID(message.ID))
  - package: ./examples/systems/outbox/jetstream
    function: (*delivery).Message
    code:
      old: d.message.Headers().Get(broker.MsgIDHeader)
      new: strings.Split(d.message.Headers().Get(broker.MsgIDHeader), "@")[0]
  - package: ./examples/systems/outbox/cmd/outbox
    function: loop
    code:
      old: return settled, err
      new: return settled && !pace.Drain, err
fails:
  - {scenario: JS1, check: broker after publish}
  - {scenario: JS1, check: broker pending}
also: [JS10, JS2, JS3, JS4, JS4-before, JS6, JS7, JS8]
