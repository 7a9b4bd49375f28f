mutation: refusal-parks
system: dispatcher
title: a task that was certainly not accepted is parked instead of retried or failed
edit:
  package: ./dispatcher
  function: certainlyNotAccepted
  code:
    old: |
      if !s.BudgetLeft {
          return verdict{State: Failed}
      }
    new: |
      if s.BudgetLeft || wait == 0 {
          return stillUnknown(true)
      }
fails:
  - {scenario: F1-503, check: task after the 503 needs_review}
  - {scenario: F1-spent, check: for_review}
  - {scenario: Q1-certain, check: task after the query scheduled}
