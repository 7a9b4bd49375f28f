scenario: search
title: an order is processed
system: consumer-polls-rarely
faults: late-commit
horizon: 10m
steps:
  - start: {program: metrics}
  - start: {program: web}
  - start: {program: worker}
  - send: {to: web, post: /orders}
expect:
  - check: {fact: orders, column: [done]}
