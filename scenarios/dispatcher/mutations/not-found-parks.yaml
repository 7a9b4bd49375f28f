mutation: not-found-parks
system: dispatcher
title: a query that finds nothing parks the task although budget is left
edit:
  package: ./dispatcher
  function: judgeNotFound
  code:
    old: 'unseen := stillUnknown(!s.BudgetLeft)'
    new: 'unseen := stillUnknown(s.BudgetLeft)'
fails:
  - {scenario: Q1, check: task after the query needs_review}
  - {scenario: Q1, check: task after the query scheduled}
also: [L1]
