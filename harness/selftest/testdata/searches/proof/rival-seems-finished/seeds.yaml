scenario: seeds
title: a bonus is credited once
system: rival-seems-finished
faults: second-worker
horizon: 10m
steps:
  - start: {program: seeds}
expect:
  - check: {fact: balance, column: [100]}
