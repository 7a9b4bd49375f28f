scenario: race
title: two orders of one customer at once are both counted
system: river-shop
faults: {only: race, at: [customers, stripe.pay]}
horizon: 3h # River rescues the job of a crashed worker after an hour
clock: {start: 12:00} # River reindexes at midnight, which would count as a long job, and slow each run down
steps:
  - start: {program: web}
  - send: {to: web, post: /reports, json: {id: 1}}
  - start: {program: worker}
  - concurrently:
      - send: {to: web, post: /orders, json: {id: 1, customer: cus_ann, cents: 1000}}
      - send: {to: web, post: /orders, json: {id: 2, customer: cus_ann, cents: 2000}}
expect:
  - check: {fact: customers, rows: [[cus_ann, 3000]]}
