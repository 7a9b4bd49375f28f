scenario: review
title: an order whose charge keeps failing goes to review, and blocks no other
system: worker
faults: [permanent-error, retries-run-out]
horizon: 30m
steps:
  - sql: {run: "insert into orders (id) values ('ann'), ('bob')"}
  - start: {program: worker}
expect:
  - check: {fact: orders, matches: paid|review}
