mutation: manual-exit-settles-nothing
system: dispatcher
title: what a person found out is noted, and the task left as it was
edit:
  package: ./dispatcher
  function: (*Dispatcher).ResolveManually
  code:
    old: SET state = $2, needs_review = false,
    new: SET state = coalesce(state, $2),
fails:
  - {scenario: T3, check: tasks for review after the manual exit}
