# These edits don't affect control flow, so every scenario still runs all its steps.
mutation: no-bookkeeping
system: outbox-jetstream
title: messages are duplicated, altered, taken in pairs and never acked, and status names a follower as the leader
edits:
  - package: ./examples/systems/outbox
    function: insertMessage
    code:
      old: contract.MessageID, contract.ID, contract.Amount
      new: contract.ID, contract.ID, contract.Amount+"00"
  - package: ./examples/systems/outbox
    function: (*Consumer).Handle
    code:
      old: return c.end(ctx, result, nil, delivery.Ack)
      new: |
        return c.end(ctx, result, nil, func(ctx context.Context) error {
            return delivery.Bury(ctx, ReasonFailures, errors.New("it is done"))
        })
  - package: ./examples/systems/outbox/jetstream
    function: (*delivery).Bury
    code:
      old: return d.end(ctx, "bury", "+TERM "+string(why))
      new: |
        d.ended = true
        return nil
  - package: ./examples/systems/outbox/jetstream
    function: (*Connection).Send
    code:
      old: ack, err := client.Publish(ctx, subject, []byte(message.Payload), broker.WithMsgID(message.ID))
      new: |
        for range 4 {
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
  - package: ./examples/systems/outbox/jetstream
    function: (*Connection).Take
    code:
      old: 'message, err := consumer.Next(broker.FetchMaxWait(pull))'
      new: |
        _, _ = consumer.Next(broker.FetchMaxWait(pull))
        message, err := consumer.Next(broker.FetchMaxWait(pull))
  - package: ./examples/systems/outbox/cmd/outbox
    function: loop
    code:
      old: return settled, err
      new: return settled && !pace.Drain, err
  - package: ./examples/systems/outbox/jetstream
    function: (*Connection).Status
    code:
      old: 'return outbox.BrokerStatus{Messages:'
      new: |
        followerOf := func(group *broker.ClusterInfo) string {
            first := group.Replicas[0].Name
            for _, peer := range group.Replicas {
                first = min(first, peer.Name)
            }
            return first
        }
        return outbox.BrokerStatus{Messages:
  - package: ./examples/systems/outbox/jetstream
    function: (*Connection).Status
    code:
      old: 'StreamLeader: leaderOf(kept.Cluster), ConsumerLeader: leaderOf(consumer.Cluster)'
      new: 'StreamLeader: followerOf(kept.Cluster), ConsumerLeader: followerOf(consumer.Cluster)'
fails:
  - {scenario: JC1, check: leaders stream}
also: ["JC*"]
