mutation: booked-is-buried
system: outbox-jetstream
title: a booked delivery becomes a dead letter instead of being acknowledged
edit:
  package: ./examples/systems/outbox
  function: (*Consumer).Handle
  code:
    old: return c.end(ctx, result, nil, delivery.Ack)
    new: |
      return c.end(ctx, result, nil, func(ctx context.Context) error {
          return delivery.Bury(ctx, ReasonFailures, errors.New("it is done"))
      })
fails:
  - {scenario: JS1, check: broker dead}
also: [JS10, JS2, JS3, JS4, JS4-before, JS6, JS7, JS8]
