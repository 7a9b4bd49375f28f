mutation: budget-not-checked
system: dispatcher
title: a worker that dies in every call is followed by another for ever
edit:
  package: ./dispatcher
  function: planClaim
  code:
    old: guardExpiry, guardBudget
    new: guardExpiry
fails:
  - {scenario: P3, check: push requests}
