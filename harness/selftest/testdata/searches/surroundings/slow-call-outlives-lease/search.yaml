scenario: search
title: a job is paid out once, however slow the service is
system: slow-call-outlives-lease
faults: {skip: [pause]}
steps:
  - start: {program: worker}
  - sql: {run: insert into jobs default values}
expect:
  - check: {fact: payouts, column: [1]}
