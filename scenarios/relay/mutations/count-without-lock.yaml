mutation: count-without-lock
system: relay
title: a tenant's unacked items are counted without its lock, so two relays take the same slot
edit:
  package: ./examples/systems/relay
  function: lockAndCount
  code:
    old: SELECT FROM tenant WHERE name = $1 FOR UPDATE
    new: SELECT FROM tenant WHERE name = $1
fails:
  - {scenario: GATE-two, check: unacked}
  - {scenario: GATE-two, check: other ended}
