mutation: ack-of-nothing
system: outbox
title: a delivery that is done is postponed for a year, and not acknowledged
edit:
  package: ./examples/systems/outbox
  function: (*queued).Ack
  code:
    old: SET acked_at = now(), last_error = NULL
    new: |
      SET acked_at = nullif(now(), now()), last_error = NULL, next_attempt_at = now() + interval '1 year'
fails:
  - {scenario: OK, check: deliveries}
also: [DL1, FOLLOW, ID-changed, IR1, O1-kill, O5, ONC2, ONC3]
