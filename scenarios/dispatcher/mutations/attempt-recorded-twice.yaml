mutation: attempt-recorded-twice
system: dispatcher
title: each call inserts two attempt rows
edit:
  package: ./dispatcher
  function: (*Dispatcher).holdClaim
  code:
    old: VALUES ($1, $2, $3, $4)
    new: VALUES ($1, $2, $3, $4), ($1, gen_random_uuid()::text, $3, $4)
fails:
  - {scenario: C1-drain, check: distinct_tokens}
  - {scenario: P2, check: attempt_workers}
also: [P3]
