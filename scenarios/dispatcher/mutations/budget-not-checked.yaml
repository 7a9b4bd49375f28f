mutation: budget-not-checked
system: dispatcher
title: a task whose workers die in every call is retried forever
edit:
  package: ./dispatcher
  function: planClaim
  code:
    old: guardExpiry, guardBudget
    new: guardExpiry
fails:
  - {scenario: P3, check: push requests}
