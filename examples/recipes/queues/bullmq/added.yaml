scenario: added
title: the reply to a new job is lost, and BullMQ adds it again by itself
system: bullmq
steps:
  - start: {program: add}
  - breakpoint: {worker: add, event: addStandardJob, phase: reply}
  - sever: {worker: add}
  - wait: {worker: add, line: added job 2}
expect:
  - check: {fact: waiting, count: 2, exposes: two jobs for one order}
