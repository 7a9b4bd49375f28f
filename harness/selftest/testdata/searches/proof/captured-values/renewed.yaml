scenario: renewed
title: the order that was placed last is not confirmed
system: captured-values
faults: [crash]
horizon: 10m
steps:
  - start: {program: web}
  - send: {to: web, post: /orders, capture: {order: {json: id}}}
  - send: {to: web, post: /confirm, json: {orders: ["${captured.order}"]}}
  - send: {to: web, post: /orders, retry: false, capture: {order: {json: id}, guest: {json: guest}}}
expect:
  - check: {title: it is new, never: "select * from orders where id = ${captured.order} and status <> 'new'", of: orders}
  - check: {title: it is the guest's, never: "select * from orders where guest <> '${captured.guest}'", of: orders}
