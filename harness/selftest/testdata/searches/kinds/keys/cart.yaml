scenario: cart
title: the cart is kept
system: shop
faults: redis-data-loss
horizon: 1h
steps:
  - start: {program: web}
  - send: {to: web, post: /cart}
expect:
  - check: {fact: cart, column: [book]}
