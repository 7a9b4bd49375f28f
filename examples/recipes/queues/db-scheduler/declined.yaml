scenario: declined
title: an order whose card is declined is not paid
system: db-scheduler-shop
faults: declined-payment
horizon: 2h # db-scheduler revives the task of a crashed worker after half an hour
steps:
  - start: {program: web}
  - start: {program: worker}
  - send: {to: web, post: /orders, json: {id: 1, customer: cus_ann, cents: 1000}}
expect:
  - check: {invariants: all}
