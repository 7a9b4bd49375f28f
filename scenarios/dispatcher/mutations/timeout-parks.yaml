mutation: timeout-parks
system: dispatcher
title: one call without a reply parks the task, even if the channel supports keys or queries
edit:
  package: ./dispatcher
  function: judgeSilence
  code:
    old: 'stillUnknown(!s.BudgetLeft || s.Mode == Neither)'
    new: stillUnknown(true)
fails:
  - {scenario: SEARCH, check: task state}
  - {scenario: T1, check: task after the timeout needs_review}
  - {scenario: T2, check: task after the timeout scheduled}
also: [B2, B3, T3, U1]
