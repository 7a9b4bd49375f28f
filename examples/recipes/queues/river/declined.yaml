scenario: declined
title: an order whose card is declined is not paid
system: river-shop
faults: declined-payment
horizon: 3h # River rescues the job of a crashed worker after an hour
clock: {start: 12:00} # River reindexes at midnight, which would count as a long job, and slow each run down
steps:
  - start: {program: web}
  - start: {program: worker}
  - send: {to: web, post: /orders, json: {id: 1, customer: cus_ann, cents: 1000}}
expect:
  - check: {invariants: all}
