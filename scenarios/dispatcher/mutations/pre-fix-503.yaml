mutation: pre-fix-503
system: dispatcher
title: a 503 clears the doubt that an earlier attempt left, so a task that was accepted ends FAILED
edit:
  package: ./dispatcher
  function: judgeRefusal
  code:
    old: |
      if s.Uncertain {
          refused := stillUnknown(!s.BudgetLeft)
          refused.Wait = retryAfter
          return refused
      }
    new: ""
fails:
  - {scenario: SEARCH-budget, check: FAILED only if nothing was sent}
  - {scenario: B3, check: task state}
