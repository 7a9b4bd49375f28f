mutation: parked-but-rescheduled
system: dispatcher
title: a parked task is claimed again
edit:
  package: ./dispatcher
  function: verdict.scheduled
  code:
    old: (v.State == Pending || v.State == Unknown) && !v.Parked
    new: v.State == Pending || v.State == Unknown
fails:
  - {scenario: T4, check: attempts}
  - {scenario: T4, check: task right after the timeout scheduled}
