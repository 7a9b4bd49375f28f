scenario: sql
title: both orders are shipped, whichever commits first
system: late-commit
faults: [race, late-commit]
horizon: 10m
steps:
  - start: {program: worker}
  - concurrently:
      - sql: {run: "insert into orders (item) values ('lamp')"}
      - sql: {run: "insert into orders (item) values ('desk')"}
expect:
  - check: {fact: shipped, column: [true, true]}
