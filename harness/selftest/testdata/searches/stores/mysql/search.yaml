scenario: search
title: a payment is credited once
system: mysql
faults: transient
horizon: 5m
steps:
  - sql: {run: "insert into payments (id, cents) values (1, 100)"}
  - start: {program: worker}
expect:
  - check: {fact: balance, column: [100]}
