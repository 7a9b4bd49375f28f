mutation: refusal-parks
system: dispatcher
title: what is certainly not accepted is left to a person, in place of being tried again or given up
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
