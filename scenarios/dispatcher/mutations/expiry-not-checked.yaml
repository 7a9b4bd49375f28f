mutation: expiry-not-checked
system: dispatcher
title: a notification that is of no use any more is sent all the same
edit:
  package: ./dispatcher
  function: planClaim
  code:
    old: guardExpiry, guardBudget
    new: guardBudget
fails:
  - {scenario: B1-expired, check: push requests}
  - {scenario: B2, check: calls after the expiry}
