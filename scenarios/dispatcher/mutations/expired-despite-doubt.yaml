mutation: expired-despite-doubt
system: dispatcher
title: a task that may have been accepted is closed as failed when it expires
edit:
  package: ./dispatcher
  function: guardExpiry
  code:
    old: endWithoutCall(TTLExpired, Failed, uncertain(due))
    new: endWithoutCall(TTLExpired, Failed, false)
fails:
  - {scenario: B2, check: task state}
  - {scenario: B2, check: for_review}
