scenario: lease
title: a worker is frozen for longer than BullMQ's 30 seconds, and another one charges again
system: bullmq
steps:
  - run: {program: add}
  - start: {program: work}
  - breakpoint: {worker: work, event: pay.charge, phase: reply}
  - advance: {by: 31s, pause: true} # too late to renew its lock
  - start: {program: work, as: next}
  - wait: {worker: next, line: completed job 1}
  - release: {worker: work}
expect:
  - check: {fact: completed, rows: [["1"]]}
  - check: {journal: pay, count: {effects: 2}, exposes: two charges for one order}
