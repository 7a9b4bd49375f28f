mutation: ending-forgets-the-token
system: dispatcher
title: a claim that makes no call clears the task's token
edit:
  package: ./dispatcher
  function: (*Dispatcher).endClaim
  code:
    old: lease_owner = NULL, lease_until = NULL, next_attempt_at = NULL,
    new: attempt_token = NULL, lease_owner = NULL, lease_until = NULL, next_attempt_at = NULL,
fails:
  - {scenario: L2, check: the token of the last call}
