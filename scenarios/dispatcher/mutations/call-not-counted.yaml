mutation: call-not-counted
system: dispatcher
title: a call is not counted against the budget
edit:
  package: ./dispatcher
  function: (*Dispatcher).holdClaim
  code:
    old: attempt_count = attempt_count + 1,
    new: attempt_count = attempt_count,
fails:
  - {scenario: T1, check: task attempt_count}
  - {scenario: F1-spent, check: attempts}
also: [C1-drain, D1, D1-before, D2, P2, T3-concurrent]
