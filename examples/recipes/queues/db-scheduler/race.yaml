scenario: race
title: two orders of one customer at once are both counted
system: db-scheduler-shop
faults: {only: race, at: [customers, stripe.pay]}
horizon: 2h # db-scheduler revives the task of a crashed worker after half an hour
steps:
  - start: {program: web}
  - send: {to: web, post: /reports, json: {id: 1}}
  - start: {program: worker}
  - concurrently:
      - send: {to: web, post: /orders, json: {id: 1, customer: cus_ann, cents: 1000}}
      - send: {to: web, post: /orders, json: {id: 2, customer: cus_ann, cents: 2000}}
expect:
  - check: {fact: customers, rows: [[cus_ann, 3000]]}
