mutation: unreadable-retried
system: outbox
title: a payload that nobody can read is put off like one that may be booked later
edit:
  package: ./examples/outbox
  function: (*Consumer).fail
  code:
    old: |
      case errors.Is(reason, ErrUnreadable):
          return c.end(ctx, Buried, reason, bury(ReasonUnreadable))
    new: ""
fails:
  - {scenario: DL2, check: dead_letters}
