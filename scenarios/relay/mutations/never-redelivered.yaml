mutation: never-redelivered
system: relay
title: a claimed item is never due again, so it is stuck if its ACK is lost
edit:
  package: ./examples/systems/relay
  function: claimIn
  code:
    old: 'due_at = now() + make_interval(secs => $1::float8 / 1000)'
    new: 'due_at = CASE WHEN $1::float8 < 0 THEN due_at END'
fails:
  - {scenario: SEARCH, check: acked}
  - {scenario: SEARCH-all, check: acked}
  - {scenario: LOST, check: acked}
  - {scenario: DOWN, check: acked}
  - {scenario: R7, check: acked}
  - {scenario: OVERTAKEN, check: sink requests}
also: [RN-I]
