mutation: write-result-ignored
system: relay
title: the write's result is ignored, so dropped events count as written
edit:
  package: ./examples/systems/relay
  function: (*Intake).write
  code:
    old: |
      if taken != offered {
          counted.add(droppedEntries, 1)
          counted.add(droppedBytes, offered-taken)
          return faultOf(QueueFull, "the queue took %d of %d bytes", taken, offered), nil
      }
      counted.add(writtenBytes, taken)
    new: |
      _ = taken
      counted.add(writtenBytes, offered)
fails:
  - {scenario: R5, check: refused}
  - {scenario: R5, check: probe ended}
