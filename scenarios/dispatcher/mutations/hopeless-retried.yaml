mutation: hopeless-retried
system: dispatcher
title: a channel with neither keys nor queries is called again after a timeout
edit:
  package: ./dispatcher
  function: judgeSilence
  code:
    old: |
      !s.BudgetLeft || s.Mode == Neither
    new: |
      !s.BudgetLeft
fails:
  - {scenario: T4, check: task right after the timeout needs_review}
