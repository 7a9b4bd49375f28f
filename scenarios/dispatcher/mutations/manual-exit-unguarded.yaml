mutation: manual-exit-unguarded
system: dispatcher
title: manual resolution also changes tasks that are not parked
edit:
  package: ./dispatcher
  function: (*Dispatcher).ResolveManually
  code:
    old: AND state = 'UNKNOWN' AND needs_review
    new: ""
fails:
  - {scenario: T3, check: again prints}
  - {scenario: T3-concurrent, check: manual}
