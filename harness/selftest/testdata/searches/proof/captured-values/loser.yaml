scenario: loser
title: a refusal that the step allows need not have the value
system: captured-values
steps:
  - start: {program: web}
  - send: {to: web, post: /orders, status: [200, 404], capture: {order: {json: id}}}
  - send: {to: web, post: /unknown, status: [200, 404], capture: {other: {json: id}}}
expect:
  - check: {fact: orders, field: id, column: ["${captured.order}"]}
