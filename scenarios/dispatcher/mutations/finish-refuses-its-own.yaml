mutation: finish-refuses-its-own
system: dispatcher
title: only the finish of another attempt is taken, and each is stale
edit:
  package: ./dispatcher
  function: (*Dispatcher).updateTask
  code:
    old: |
      state = 'SENDING' AND attempt_token = $2
    new: |
      state = 'SENDING' AND attempt_token <> $2
fails:
  - {scenario: C1, check: late}
