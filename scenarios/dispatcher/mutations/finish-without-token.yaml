mutation: finish-without-token
system: dispatcher
title: the finish does not compare the token, so a superseded holder ends its successor's attempt
edit:
  package: ./dispatcher
  function: (*Dispatcher).updateTask
  code:
    old: AND attempt_token = $2
    new: AND $2::text IS NOT NULL -- the token is bound and not compared
fails:
  - {scenario: P2, check: task state}
