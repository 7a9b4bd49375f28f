mutation: mark-of-nothing
system: outbox
title: a message that was sent is postponed for a year, and not marked
edit:
  package: ./examples/systems/outbox
  function: (*unsent).markSent
  code:
    old: SET sent_at = now(), last_error = NULL
    new: |
      SET sent_at = nullif(now(), now()), last_error = NULL, next_attempt_at = now() + interval '1 year'
fails:
  - {scenario: OK, check: outbox sent}
also: [CP1, DL4, FOLLOW, O3, ONC1]
