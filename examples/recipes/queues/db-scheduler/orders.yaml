scenario: orders
title: each accepted order is charged once, and counted once
system: db-scheduler-shop
faults:
  since: backlog
  not_at: [update scheduled_tasks.last_heartbeat] # heartbeats
horizon: 2h # db-scheduler revives the task of a crashed worker after half an hour
steps:
  - start: {program: web}
  - send: {to: web, post: /reports, json: {id: 1}}
  - send: {to: web, post: /orders, json: {id: 1, customer: cus_bob, cents: 1000}}
  - mark: {as: backlog}
  - start: {program: worker}
  - send: {to: web, post: /orders, json: {id: 2, customer: cus_ann, cents: 2000}}
expect:
  - check: {invariants: all}
