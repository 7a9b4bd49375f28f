scenario: search
title: a payment is credited once
system: mongodb
faults: transient
horizon: 5m
steps:
  - start: {program: worker}
expect:
  - check: {fact: accounts, field: cents, column: [100]}
