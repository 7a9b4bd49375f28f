mutation: never-acknowledged
system: outbox-jetstream
title: the consumer sends no acks, and doesn't wait for unacknowledged messages
edits:
  - package: ./examples/systems/outbox/jetstream
    function: (*delivery).Ack
    code:
      old: return d.end(ctx, "acknowledge", "+ACK")
      new: |
        d.ended = true
        return nil
  - package: ./examples/systems/outbox/jetstream
    function: exhausted
    code:
      old: info.NumPending == 0 && info.NumAckPending == 0 &&
      new: info.NumPending == 0 &&
fails:
  - {scenario: JS1, check: broker ack_pending}
also: [JS10, JS2, JS3, JS4, JS4-before, JS6, JS7, JS8]
