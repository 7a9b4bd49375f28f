mutation: token-forgotten
system: dispatcher
title: a finished task forgets the token of its last call
edit:
  package: ./dispatcher
  function: (*Dispatcher).updateTask
  code:
    old: lease_owner = NULL, lease_until = NULL,
    new: |
      lease_owner = NULL, lease_until = CASE WHEN $3 = 'SENDING' THEN lease_until END, attempt_token = NULL,
fails:
  - {scenario: N2, check: token_not_of_last_call}
  - {scenario: P2, check: the token after both late finishes}
also: [T3-concurrent]
