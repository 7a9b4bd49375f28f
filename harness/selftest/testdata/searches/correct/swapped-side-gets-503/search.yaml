scenario: search
title: an order races with the notice of its payment
system: shop
faults: race
steps:
  - start: {program: shop}
  - concurrently:
      - send: {to: shop, post: /order}
      - send: {to: shop, post: /notice, status: [200, 503]}
expect:
  - check: {fact: orders, count: 1}
