scenario: added
title: the reply to a new job is lost; RQ has added it, and fails
system: rq
steps:
  - start: {program: add}
  - breakpoint: {worker: add, event: rpush, phase: reply}
  - sever: {worker: add}
  - wait: {worker: add, exit: 1}
expect:
  - check: {fact: waiting, count: 1}
