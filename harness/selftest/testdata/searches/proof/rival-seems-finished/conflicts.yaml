scenario: conflicts
title: a bonus is credited once
system: rival-seems-finished
faults: concurrent-duplicate
horizon: 10m
steps:
  - start: {program: conflicts}
  - send: {to: conflicts, post: /bonus}
expect:
  - check: {fact: balance, column: [100]}
