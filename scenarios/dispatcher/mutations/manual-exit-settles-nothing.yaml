mutation: manual-exit-settles-nothing
system: dispatcher
title: manual resolution is recorded, but doesn't change the task's state
edit:
  package: ./dispatcher
  function: (*Dispatcher).ResolveManually
  code:
    old: SET state = $2, needs_review = false,
    new: SET state = coalesce(state, $2),
fails:
  - {scenario: T3, check: tasks for review after the resolution}
