mutation: expiry-not-checked
system: dispatcher
title: an expired notification is still sent
edit:
  package: ./dispatcher
  function: planClaim
  code:
    old: guardExpiry, guardBudget
    new: guardBudget
fails:
  - {scenario: B1-expired, check: push requests}
  - {scenario: B2, check: calls after the expiry}
