scenario: search
title: both payments are booked
system: poll-comes-during-second-side
faults: race
horizon: 10m
steps:
  - start: {program: worker, as: [a, b]}
  - concurrently:
      - sql: {run: "insert into payments values (1, 100)"}
      - sql: {run: "insert into payments values (2, 200)"}
expect:
  - check: {fact: balance, column: [300]}
