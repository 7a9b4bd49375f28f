scenario: added
title: the reply to a new task is lost; asynq adds it once, but returns an error
system: asynq
steps:
  - start: {program: add}
  - breakpoint: {worker: add, event: enqueue, phase: reply}
  - sever: {worker: add}
  - wait: {worker: add, exit: 1, line: "told: task ID conflicts with another task"}
expect:
  - check: {fact: waiting, count: 1}
