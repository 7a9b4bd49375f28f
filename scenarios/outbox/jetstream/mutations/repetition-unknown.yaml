mutation: repetition-unknown
system: outbox-jetstream
title: each attempt has a new message id, so the broker can't detect duplicates
edits:
  - package: ./examples/systems/outbox/jetstream
    function: (*Connection).Send
    code:
      old: broker.WithMsgID(message.ID)
      new: broker.WithMsgID(fmt.Sprintf("%s@%d", message.ID, time.Now().UnixNano()))
  - package: ./examples/systems/outbox/jetstream
    function: (*delivery).Message
    code:
      old: d.message.Headers().Get(broker.MsgIDHeader)
      new: strings.Split(d.message.Headers().Get(broker.MsgIDHeader), "@")[0]
fails:
  - {scenario: JS2, check: broker after the retry}
  - {scenario: JS2, check: again prints}
