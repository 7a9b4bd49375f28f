scenario: refund
title: an accepted refund is made once
system: orders
faults: transient
steps:
  - start: {program: billing}
  - start: {program: shop}
  - send: {to: shop, post: /orders/old-1/refund}
expect:
  - check: {fact: orders, rows: [[old-1, refunded], [old-2, paid]]}
  - check: {journal: stripe.refund, count: {effects: 1}}
