scenario: search
title: a bonus is credited once
system: standby
faults: {only: second-worker, at: accounts}
horizon: 10m
steps:
  - sql: {run: insert into bonuses (cents) values (100)}
  - start: {program: worker}
expect:
  - check: {fact: balance, column: [100]}
