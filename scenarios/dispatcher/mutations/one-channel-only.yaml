mutation: one-channel-only
system: dispatcher
title: only the first of a user's channels gets a task
edit:
  package: ./dispatcher
  function: insertTasks
  code:
    old: ORDER BY channel
    new: ORDER BY channel LIMIT 1
fails:
  - {scenario: N1, check: one task per channel}
  - {scenario: N2, check: create prints}
