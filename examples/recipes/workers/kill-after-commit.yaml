scenario: kill-after-commit
title: killed right after the COMMIT of its claim; the next worker waits for the lease, then does it
system: workers
matrix: {language: [go, node, python]}
steps:
  - sql: {run: "insert into job (cents) values (1999)"}
  - start: {program: "${matrix.language}", as: a}
  - breakpoint: {worker: a, event: commit, nth: 1, phase: reply}
  - kill: {worker: a}
  - check: {title: job after the kill, fact: job, row: {state: claimed, attempt: 1, leased: true}}
  - run: {program: "${matrix.language}", as: early, prints: NOTHING}
  - advance: {by: 31s}
  - run: {program: "${matrix.language}", as: b, prints: "CLAIMED job=1 attempt=2"}
expect:
  - check: {worker: a, ended: {signal: KILL}}
  - check: {fact: job, row: {state: done, attempt: 2, leased: false}}
  - check: {fact: payments, field: attempt, column: [2]}
  - check: {journal: stripe, count: {requests: 1, effects: 1}}
