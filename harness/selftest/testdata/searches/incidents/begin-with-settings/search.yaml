scenario: search
title: two requests at once don't exhaust a pool of two connections
system: notes
faults: race
horizon: 1h
steps:
  - start: {program: web}
  - concurrently:
      - send: {to: web, post: /notes, status: 200}
      - send: {to: web, post: /notes, status: 200}
expect:
  - check: {fact: notes, count: 2}
