scenario: lost-reply
title: Stripe has accepted, and its reply is lost; the next attempt replays the same key
system: workers
matrix: {language: [go, node, python]}
steps:
  - sql: {run: "insert into job (cents) values (1999)"}
  - start: {program: "${matrix.language}", as: a}
  - breakpoint: {worker: a, event: stripe.pay, phase: reply}
  - check: {title: accepted before the reply is lost, journal: stripe, count: {acceptances: 1}}
  - sever: {worker: a}
  - wait: {worker: a, exit: 1}
  - check: {title: job after the lost reply, fact: job, row: {state: claimed, attempt: 1}}
  - advance: {by: 31s}
  - run: {program: "${matrix.language}", as: b, prints: "CLAIMED job=1 attempt=2"}
expect:
  - check: {fact: job, row: {state: done, attempt: 2, leased: false}}
  - check: {fact: payments, field: attempt, column: [2]}
  - check: {journal: stripe, field: key, column: [job-1, job-1]}
  - check: {journal: stripe, count: {requests: 2, effects: 1}}
