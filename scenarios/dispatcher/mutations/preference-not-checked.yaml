mutation: preference-not-checked
system: dispatcher
title: what a user has switched off is sent all the same
edit:
  package: ./dispatcher
  function: planClaim
  code:
    old: guardPreference, guardExpiry
    new: guardExpiry
fails:
  - {scenario: B1-off, check: push requests}
  - {scenario: Q1, check: task state}
