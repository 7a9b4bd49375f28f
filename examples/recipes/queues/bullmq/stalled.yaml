scenario: stalled
title: a worker is killed after it has charged, and the next one charges again
system: bullmq
steps:
  - run: {program: add}
  - start: {program: work}
  - breakpoint: {worker: work, event: pay.charge, phase: reply}
  - kill: {worker: work}
  - advance: {by: 31s} # its lock expires
  - start: {program: work, as: next}
  - wait: {worker: next, line: completed job 1}
expect:
  - check: {fact: completed, rows: [["1"]]}
  - check: {journal: pay, count: {effects: 2}, exposes: two charges for one order}
