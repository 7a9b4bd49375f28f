scenario: second-instance
title: a statement shows the true total
system: known-spares-no-run
faults: {only: race, at: [savings]}
horizon: 5m
steps:
  - start: {program: web}
  - concurrently:
      - send: {to: web, post: /statement}
      - send: {to: web, post: /transfer}
expect:
  - check: {fact: statements, column: [200]}
  - check: {title: unrelated, fact: statements, count: 2}
