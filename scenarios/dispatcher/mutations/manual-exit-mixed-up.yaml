mutation: manual-exit-mixed-up
system: dispatcher
title: manual resolution swaps SENT and FAILED
edit:
  package: ./dispatcher
  function: (*Dispatcher).ResolveManually
  code:
    old: SET state = $2,
    new: |
      SET state = CASE $2 WHEN 'SENT' THEN 'FAILED' ELSE 'SENT' END,
fails:
  - {scenario: T3, check: task after the resolution state}
  - {scenario: T3-concurrent, check: task state}
