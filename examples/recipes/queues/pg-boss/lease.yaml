scenario: lease
title: a call takes longer than pg-boss's 15 minutes, and the job runs again
system: pg-boss-defaults
ends: now
steps:
  - start: {program: work}
  - breakpoint: {worker: work, event: shop.order, phase: reply}
  - advance: {by: 16m, pause: true}
  - await: {fact: job, row: {state: retry}}
  - release: {worker: work} # until its handler returns, the worker takes no job
  - await: {fact: job, row: {state: completed, retry_count: 1}}
expect:
  - check: {journal: shop, count: {effects: 2}, exposes: two orders for one job}
