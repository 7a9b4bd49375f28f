mutation: unreadable-retried
system: outbox
title: an unreadable payload is retried instead of buried
edit:
  package: ./examples/systems/outbox
  function: (*Consumer).fail
  code:
    old: |
      case errors.Is(reason, ErrUnreadable):
          return c.end(ctx, Buried, reason, bury(ReasonUnreadable))
    new: ""
fails:
  - {scenario: DL2, check: dead_letters}
