mutation: drops-are-well
system: relay
title: health ignores dropped events
edit:
  package: ./examples/systems/relay
  function: Judge
  code:
    old: |
      {"queue_dropped_entries", report.QueueDroppedEntries},
      {"queue_dropped_bytes", report.QueueDroppedBytes},
    new: ""
fails:
  - {scenario: R5, check: health prints}
