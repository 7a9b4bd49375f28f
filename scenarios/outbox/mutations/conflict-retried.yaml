mutation: conflict-retried
system: outbox
title: a payload conflict is retried instead of buried
edit:
  package: ./examples/systems/outbox
  function: (*Consumer).fail
  code:
    old: |
      case errors.Is(reason, ErrConflict):
          return c.end(ctx, Conflict, reason, bury(ReasonConflict))
    new: ""
fails:
  - {scenario: O6, check: dead_letters}
  - {scenario: CC1-conflict, check: dead_letters}
