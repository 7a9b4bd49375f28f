scenario: acknowledged
title: the order that the response names exists
system: captured-values
faults: [connection-reset]
horizon: 10m
steps:
  - start: {program: web}
  - send: {to: web, post: /orders, capture: {order: {json: id}}}
expect:
  - check: {title: it exists, never: "select 1 where ${captured.order} not in (select id from orders)", of: orders}
