mutation: budget-off-by-one
system: dispatcher
title: one call more than the budget allows is made
edit:
  package: ./dispatcher
  function: budgetLeft
  code:
    old: attempts < maxAttempts
    new: attempts <= maxAttempts
fails:
  - {scenario: F1-spent, check: attempts}
  - {scenario: P3, check: push requests}
