scenario: rechecks
title: a bonus is credited once
system: rival-seems-finished
faults: pause
horizon: 10m
steps:
  - start: {program: rechecks}
expect:
  - check: {fact: balance, column: [100]}
