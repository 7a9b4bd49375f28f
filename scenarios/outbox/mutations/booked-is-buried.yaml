mutation: booked-is-buried
system: outbox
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
  - {scenario: OK, check: dead_letters}
  - {scenario: OK, check: deliveries}
also: [CC1, CC2, O5, O6]
