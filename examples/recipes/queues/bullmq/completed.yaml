scenario: completed
title: the reply to a finished job is lost, and the job is not done again
system: bullmq
steps:
  - run: {program: add}
  - start: {program: work}
  - breakpoint: {worker: work, event: moveToFinished, phase: reply}
  - sever: {worker: work}
  - wait: {worker: work, line: "told: Missing lock for job 1. moveToFinished"}
expect:
  - check: {fact: completed, rows: [["1"]]}
  - check: {journal: pay, count: {effects: 1}}
