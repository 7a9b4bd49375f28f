mutation: timeout-is-certain
system: dispatcher
title: a call without a reply counts as not accepted
edit:
  package: ./dispatcher
  function: judgeSilence
  code:
    old: return stillUnknown(!s.BudgetLeft || s.Mode == Neither)
    new: return certainlyNotAccepted(s, 0)
fails:
  - {scenario: T1, check: task after the timeout state}
  - {scenario: T2, check: task after the timeout outcome_uncertain}
