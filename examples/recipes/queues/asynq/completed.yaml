scenario: completed
title: the reply to a finished task is lost, and the task is not done again
system: asynq
steps:
  - run: {program: add}
  - start: {program: work}
  - breakpoint: {worker: work, event: done, phase: reply}
  - sever: {worker: work}
expect:
  - check: {fact: processed, rows: [["1"]]}
  - check: {fact: active, of: processed, rows: []}
  - check: {journal: pay, count: {effects: 1}}
