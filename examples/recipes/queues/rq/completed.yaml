scenario: completed
title: the reply to a finished job is lost, and the job is not done again
system: rq
steps:
  - run: {program: add}
  - start: {program: work}
  - breakpoint: {worker: work, event: xadd, phase: reply}
  - sever: {worker: work}
expect:
  - check: {fact: finished, count: 1}
  - check: {journal: pay, count: {effects: 1}}
