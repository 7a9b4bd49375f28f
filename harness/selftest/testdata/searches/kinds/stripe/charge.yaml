scenario: charge
title: a charged order is paid, whenever its webhooks come
system: shop
faults: transient
horizon: 10m
steps:
  - start: {program: web}
  - send: {to: web, post: /charge}
expect:
  - check: {fact: orders, column: [paid]}
