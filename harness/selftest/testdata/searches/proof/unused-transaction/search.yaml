scenario: search
title: two requests at once both add their row
system: unused-transaction
horizon: 1h
faults: race
steps:
  - start: {program: web}
  - concurrently:
      - send: {to: web, post: /empty}
      - send: {to: web, post: /empty}
expect:
  - check: {fact: t, count: 2}
