mutation: ack-before-booking
system: outbox-jetstream
title: a delivery is acknowledged before it is booked, so a crash between the two loses it forever
edits:
  - package: ./examples/systems/outbox
    function: (*Consumer).Handle
    code:
      old: result, err := c.receive(ctx, delivery.Message())
      new: |
        if err := delivery.Ack(ctx); err != nil {
            return "", err
        }
        result, err := c.receive(ctx, delivery.Message())
  - package: ./examples/systems/outbox
    function: (*Consumer).Handle
    code:
      old: return c.end(ctx, result, nil, delivery.Ack)
      new: return c.end(ctx, result, nil, func(context.Context) error { return nil })
fails:
  - {scenario: JS4-before, check: ledger}
  - {scenario: JS4-before, check: broker after the kill ack_pending}
also: [JS4]
