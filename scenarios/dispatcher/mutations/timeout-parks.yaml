mutation: timeout-parks
system: dispatcher
title: one call without an answer leaves the task to a person, whatever the channel could still tell
edit:
  package: ./dispatcher
  function: judgeSilence
  code:
    old: 'stillUnknown(!s.BudgetLeft || s.Mode == Neither)'
    new: stillUnknown(true)
fails:
  - {scenario: T1, check: task after the timeout needs_review}
  - {scenario: T2, check: task after the timeout scheduled}
also: [B2, B3, T3, U1]
