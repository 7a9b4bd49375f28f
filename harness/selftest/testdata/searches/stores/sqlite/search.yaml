scenario: search
title: an order is charged once
system: sqlite
faults: transient
horizon: 5m
steps:
  - sql: {run: insert into orders (id) values (1)}
  - start: {program: worker}
expect:
  - check: {journal: bank, count: {effects: 1}}
