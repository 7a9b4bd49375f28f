scenario: dispute
title: a dispute is saved once, however often its webhook is delivered
system: orders
faults: transient
steps:
  - start: {program: shop}
  - send: {to: shop, post: /webhooks/stripe, json: {id: evt_1, payment: pi_old1}}
expect:
  - check: {fact: disputes, column: [pi_old1]}
