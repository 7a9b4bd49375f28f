mutation: manual-exit-scheduled
system: dispatcher
title: a manually resolved task is scheduled again
edit:
  package: ./dispatcher
  function: (*Dispatcher).ResolveManually
  code:
    old: next_attempt_at = NULL
    new: next_attempt_at = now()
fails:
  - {scenario: T3, check: task after the resolution scheduled}
  - {scenario: T3-concurrent, check: task scheduled}
