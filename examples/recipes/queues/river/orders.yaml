scenario: orders
title: each accepted order is charged once, and counted once
system: river-shop
faults:
  since: backlog
  not_at: [river_leader, river_queue] # leader election and heartbeats
horizon: 3h # River rescues the job of a crashed worker after an hour
clock: {start: 12:00} # River reindexes at midnight, which would count as a long job, and slow each run down
steps:
  - start: {program: web}
  - send: {to: web, post: /reports, json: {id: 1}}
  - send: {to: web, post: /orders, json: {id: 1, customer: cus_bob, cents: 1000}}
  - mark: {as: backlog}
  - start: {program: worker}
  - send: {to: web, post: /orders, json: {id: 2, customer: cus_ann, cents: 2000}}
expect:
  - check: {invariants: all}
