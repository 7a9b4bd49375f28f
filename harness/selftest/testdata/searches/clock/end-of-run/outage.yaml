scenario: outage
title: a job survives an outage of five minutes
system: end-of-run
steps:
  - outage: {of: video, for: 5m}
  - sql: {run: insert into jobs default values}
  - start: {program: caller}
  - settle: {worker: caller}
expect:
  - check: {fact: states, column: [done]}
