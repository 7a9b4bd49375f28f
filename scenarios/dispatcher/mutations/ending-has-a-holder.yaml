mutation: ending-has-a-holder
system: dispatcher
title: a claim that ends a task without a call leaves a lease owner on it
edit:
  package: ./dispatcher
  function: (*Dispatcher).endClaim
  code:
    old: lease_owner = NULL, lease_until = NULL, next_attempt_at = NULL,
    new: lease_owner = current_user, lease_until = NULL, next_attempt_at = NULL,
fails:
  - {scenario: B1-off, check: leases_left}
  - {scenario: B2, check: leases_left}
