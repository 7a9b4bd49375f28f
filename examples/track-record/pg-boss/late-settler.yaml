# https://github.com/timgit/pg-boss/issues/925: pg-boss 12.34.0 fails, 12.35.0 passes.
scenario: late-settler
title: a worker whose job has expired can't change it while another one does it again
system: pg-boss
tags: [stale-holder]
steps:
  - start: {program: work, as: late}
  - breakpoint: {worker: late, event: shop.order, phase: reply}
  - stop: {worker: late} # or it would notice that its time is up
  - advance: {by: 61s, pause: true}
  - run: {program: supervise}
  - start: {program: work, as: next}
  - breakpoint: {worker: next, event: shop.order, phase: reply}
  - continue: {worker: late}
  - wait: {worker: late}
  - check: {fact: job, row: {state: active, retry_count: 1}} # the next worker holds the job
  - release: {worker: next}
