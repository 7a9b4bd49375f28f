mutation: mismatch-is-well
system: relay
title: health ignores a capacity mismatch
edit:
  package: ./examples/systems/relay
  function: Judge
  code:
    old: |
      {"queue_capacity_mismatch", report.QueueCapacityMismatch},
    new: ""
fails:
  - {scenario: CHANGED-capacity, check: health prints}
