scenario: stored-error
title: a charge whose key keeps its error is not repeated, and goes to review
system: worker
faults: stuck-idempotency-key
horizon: 30m
steps:
  - sql: {run: "insert into orders (id) values ('ann')"}
  - start: {program: worker}
expect:
  - check: {fact: orders, matches: paid|review}
  - check: {journal: bank, count: {effects: 1}}
