scenario: hold-two-selects
title: two workers read the same due job before either claims it; one claims it, and it is charged for once
system: workers
matrix: {language: [go, node, python]}
steps:
  - sql: {run: "insert into job (cents) values (1999)"}
  - start: {program: "${matrix.language}", as: [a, b]}
  - breakpoint: {worker: a, event: look, phase: reply}
  - breakpoint: {worker: b, event: look, phase: reply}
  - check: {title: job after both reads, fact: job, row: {state: due, attempt: 0}}
  - release: {worker: a}
  - wait: {worker: a}
  - release: {worker: b}
  - wait: {worker: b}
expect:
  - check: {fact: job, row: {state: done, attempt: 1, leased: false}}
  - check: {fact: payments, field: attempt, column: [1]}
  - check: {journal: stripe, field: worker, column: [a]}
  - check: {worker: b, line: NOTHING}
