# https://github.com/dbos-inc/dbos-transact-ts/issues/1120: DBOS 4.4.9 fails, 4.25.14 passes.
scenario: lost-checkpoint
title: a step is saved, but the workflow gets no reply; it still completes
system: dbos
tags: [lost-reply]
ends: now
steps:
  - start: {program: start}
  - breakpoint: {worker: start, event: checkpoint, phase: reply}
  - sever: {worker: start}
expect: [check: {fact: workflow, row: {status: SUCCESS}, within: 20s}]
