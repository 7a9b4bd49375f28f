mutation: token-kept
system: dispatcher
title: a task keeps the token of its first call, and every later holder counts as superseded
edit:
  package: ./dispatcher
  function: (*Dispatcher).holdClaim
  code:
    old: attempt_token = $2
    new: attempt_token = coalesce(attempt_token, $2)
fails:
  - {scenario: T1, check: the second attempt held another token}
  - {scenario: P2, check: the token was changed}
also: [P1, P1-sms, S1]
