mutation: queue-follows-the-contract
system: relay
title: a new contract silently changes the queue's capacity
edit:
  package: ./examples/systems/relay
  function: makeQueue
  code:
    old: ON CONFLICT (single) DO NOTHING
    new: ON CONFLICT (single) DO UPDATE SET capacity_bytes = excluded.capacity_bytes
fails:
  - {scenario: CHANGED-capacity, check: queue capacity_bytes}
