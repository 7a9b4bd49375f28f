mutation: preference-not-checked
system: dispatcher
title: a notification is sent on a disabled channel
edit:
  package: ./dispatcher
  function: planClaim
  code:
    old: guardPreference, guardExpiry
    new: guardExpiry
fails:
  - {scenario: B1-off, check: push requests}
  - {scenario: Q1, check: task state}
