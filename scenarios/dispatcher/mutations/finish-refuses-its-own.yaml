mutation: finish-refuses-its-own
system: dispatcher
title: the token check is inverted, so every finish is stale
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
