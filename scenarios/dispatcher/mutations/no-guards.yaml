mutation: no-guards
system: dispatcher
title: a claim ignores preference, expiry, budget and late acceptance
edit:
  package: ./dispatcher
  function: planClaim
  code:
    old: 'stop, stopped := guard(due, past); stopped'
    new: 'stop, stopped := guard(due, past); stopped && due.ID < 0'
fails:
  - {scenario: B1-both, check: push requests}
  - {scenario: B1-both, check: task attempt_count}
also: [L2, Q1-certain]
