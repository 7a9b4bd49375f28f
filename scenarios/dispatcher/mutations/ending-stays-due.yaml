mutation: ending-stays-due
system: dispatcher
title: a claim that ends a task without a call leaves it due
edit:
  package: ./dispatcher
  function: (*Dispatcher).endClaim
  code:
    old: lease_owner = NULL, lease_until = NULL, next_attempt_at = NULL,
    new: lease_owner = NULL, lease_until = NULL, next_attempt_at = now(),
fails:
  - {scenario: B2, check: still_scheduled}
also: [L2]
