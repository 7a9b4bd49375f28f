mutation: mismatch-is-well
system: relay
title: health passes over a queue of another capacity
edit:
  package: ./examples/relay
  function: Judge
  code:
    old: |
      {"queue_capacity_mismatch", report.QueueCapacityMismatch},
    new: ""
fails:
  - {scenario: CHANGED-capacity, check: health prints}
