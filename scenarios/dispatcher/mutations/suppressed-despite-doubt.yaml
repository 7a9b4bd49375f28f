mutation: suppressed-despite-doubt
system: dispatcher
title: a task that may have been accepted is suppressed when its channel is switched off
edit:
  package: ./dispatcher
  function: guardPreference
  code:
    old: endWithoutCall(PrefDisabled, Suppressed, uncertain(due))
    new: endWithoutCall(PrefDisabled, Suppressed, false)
fails:
  - {scenario: Q1, check: task state}
  - {scenario: Q1, check: for_review}
