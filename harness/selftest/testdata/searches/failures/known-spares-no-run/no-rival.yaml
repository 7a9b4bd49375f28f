scenario: no-rival
title: a statement is sent
system: known-spares-no-run
faults: second-worker
horizon: 5m
steps:
  - sql: {run: insert into statements values (200)}
  - start: {program: worker}
expect:
  - check: {title: unrelated, fact: statements, count: 2}
