scenario: search
title: the card is charged once, and the account is credited once
system: worker
faults: transient
horizon: 30m
steps:
  - sql: {run: "insert into orders (id) values ('ann')"}
  - start: {program: worker}
expect:
  - check: {fact: orders, column: [paid]}
  - check: {journal: bank, count: {effects: 1}}
  - check: {fact: balance, column: [100]}
