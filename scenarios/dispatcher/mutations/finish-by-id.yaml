mutation: finish-by-id
system: dispatcher
title: the finish matches only the task's id, so a superseded holder overwrites the outcome
edit:
  package: ./dispatcher
  function: (*Dispatcher).updateTask
  code:
    old: WHERE id = $1 AND state = 'SENDING' AND attempt_token = $2
    new: WHERE id = $1 AND $2::text IS NOT NULL -- the token is bound and not compared
fails:
  - {scenario: SEARCH-late, check: SENT is final}
  - {scenario: P2, check: task state}
