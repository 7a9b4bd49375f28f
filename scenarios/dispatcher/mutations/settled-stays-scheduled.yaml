mutation: settled-stays-scheduled
system: dispatcher
title: a settled or parked task is still scheduled
edit:
  package: ./dispatcher
  function: (*Dispatcher).updateTask
  code:
    old: 'next_attempt_at = now() + make_interval(secs => $8::float8 / 1000)'
    new: |
      next_attempt_at = coalesce(now() + make_interval(secs => $8::float8 / 1000),
                                 now() + interval '1 year')
fails:
  - {scenario: T1, check: task scheduled}
  - {scenario: B3, check: still_scheduled}
