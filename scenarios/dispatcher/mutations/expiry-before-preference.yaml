mutation: expiry-before-preference
system: dispatcher
title: a task that its user no longer wants is closed as expired
edit:
  package: ./dispatcher
  function: planClaim
  code:
    old: guardPreference, guardExpiry
    new: guardExpiry, guardPreference
fails:
  - {scenario: B1-both, check: attempts}
  - {scenario: B1-both, check: task state}
