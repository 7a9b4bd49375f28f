mutation: spent-despite-doubt
system: dispatcher
title: a task that may have been accepted is closed as failed when its budget is spent
edit:
  package: ./dispatcher
  function: guardBudget
  code:
    old: endWithoutCall(BudgetSpent, Failed, uncertain(due))
    new: endWithoutCall(BudgetSpent, Failed, false)
fails:
  - {scenario: P3, check: task state}
  - {scenario: P3, check: for_review}
