scenario: daily
title: each day has its report
system: end-of-run
clock: {start: 2027-01-12T23:50:00Z}
steps:
  - start: {program: cron}
  - settle: {worker: cron, horizon: 336h}
expect:
  - check: {fact: days_missed, column: [0]}
