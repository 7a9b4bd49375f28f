scenario: sever-after-commit
title: the connection is cut right after the final COMMIT; the job is done, but the worker doesn't know
system: workers
matrix: {language: [go, node, python]}
steps:
  - sql: {run: "insert into job (cents) values (1999)"}
  - start: {program: "${matrix.language}", as: a}
  - breakpoint: {worker: a, event: commit, nth: 2, phase: reply}
  - sever: {worker: a}
  - wait: {worker: a, exit: 1}
  - check: {title: job after the worker failed, fact: job, row: {state: done, attempt: 1}}
  - advance: {by: 31s}
  - run: {program: "${matrix.language}", as: b, prints: NOTHING}
expect:
  - check: {fact: job, row: {state: done, attempt: 1, leased: false}}
  - check: {fact: payments, field: attempt, column: [1]}
  - check: {journal: stripe, count: {requests: 1, effects: 1}}
