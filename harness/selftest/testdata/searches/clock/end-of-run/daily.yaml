scenario: daily
title: each day has its report
system: end-of-run
clock: {start: 23:50}
steps:
  - start: {program: cron}
  - settle: {worker: cron, horizon: 336h}
expect:
  - check: {fact: days_missed, column: [0]}
