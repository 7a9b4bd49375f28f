mutation: conflict-retried
system: outbox
title: a payload conflict is put off as if another attempt could mend it
edit:
  package: ./examples/outbox
  function: (*Consumer).fail
  code:
    old: |
      case errors.Is(reason, ErrConflict):
          return c.end(ctx, Conflict, reason, bury(ReasonConflict))
    new: ""
fails:
  - {scenario: O6, check: dead_letters}
  - {scenario: CC1-conflict, check: dead_letters}
