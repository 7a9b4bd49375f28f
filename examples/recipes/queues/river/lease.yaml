scenario: lease
title: a call takes longer than River's hour, and the job runs again
system: river-defaults
ends: now
steps:
  - run: {program: insert}
  - start: {program: work}
  - breakpoint: {worker: work, event: shop.order, phase: reply}
  - advance: {by: 61m, pause: true}
  - await: {fact: job, row: {state: completed, attempt: 2}}
  - release: {worker: work}
expect:
  - check: {journal: shop, count: {effects: 2}, exposes: two orders for one job}
