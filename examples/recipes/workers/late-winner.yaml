scenario: late-winner
title: two workers want one job; the one that gets it is slow, its lease expires, and a third one finishes first
system: workers
matrix: {language: [go, node, python]}
steps:
  - sql: {run: "insert into job (cents) values (1999)"}
  - start: {program: "${matrix.language}", as: [late, idle]}
  - breakpoint: {worker: [late, idle], event: stripe.pay, phase: request} # late is whichever gets the job
  - wait: {worker: idle}
  - advance: {by: 31s}
  - run: {program: "${matrix.language}", as: next, prints: "CLAIMED job=1 attempt=2"}
  - release: {worker: late}
  - wait: {worker: late}
expect:
  - check: {worker: idle, line: NOTHING}
  - check: {fact: job, row: {state: done, attempt: 2, leased: false}}
  - check: {fact: payments, field: attempt, column: [2]}
  - check: {journal: stripe, field: worker, column: [next, late]}
  - check: {journal: stripe, count: {requests: 2, effects: 1}}
