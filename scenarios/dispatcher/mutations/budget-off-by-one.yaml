mutation: budget-off-by-one
system: dispatcher
title: a task gets one more call than its budget allows
edit:
  package: ./dispatcher
  function: budgetLeft
  code:
    old: attempts < maxAttempts
    new: attempts <= maxAttempts
fails:
  - {scenario: F1-spent, check: attempts}
  - {scenario: P3, check: push requests}
