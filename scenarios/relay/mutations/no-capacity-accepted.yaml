mutation: no-capacity-accepted
system: relay
title: a capacity of 0 is accepted, and creates a queue of 1 byte
edits:
  - package: ./examples/systems/relay
    function: (*settings).positive
    code:
      old: err != nil || number <= 0
      new: err != nil || number < 0
  - package: ./examples/systems/relay
    function: makeQueue
    code:
      old: VALUES ($1)
      new: VALUES (greatest($1, 1))
fails:
  - {scenario: "BAD-contract[conf=no-capacity]", check: push ended}
  - {scenario: "BAD-contract[conf=no-capacity]", check: touched queues}
