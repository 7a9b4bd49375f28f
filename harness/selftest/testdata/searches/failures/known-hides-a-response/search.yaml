scenario: search
title: a statement shows the true total
system: known-hides-a-response
faults: {only: race, at: [select savings]}
horizon: 5m
steps:
  - start: {program: web}
  - concurrently:
      - send: {to: web, post: /statement}
      - send: {to: web, post: /transfer}
expect:
  - check: {fact: statements, column: [200]}
  - check: {title: no server error, never: select path from attempts where status >= 500, of: attempts}
