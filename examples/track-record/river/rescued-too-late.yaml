# https://github.com/riverqueue/river/issues/1302: River 0.47.0 fails, 0.48.0 passes.
scenario: rescued-too-late
title: a job that has just completed is not taken for a stuck one
system: river
tags: [stale-holder]
deadline: 2m # the rescuer runs every 30 s
steps:
  - run: {program: insert}
  - start: {program: work}
  - breakpoint: {worker: work, event: shop.order, phase: request}
  - breakpoint: {worker: work, event: rescue, phase: request}
  - release: {worker: work, event: shop.order}
  - await: {fact: job, row: {state: completed, attempt: 1}}
  - release: {worker: work, event: rescue}
expect: [check: {fact: job, rows: [[completed, 1]]}]
