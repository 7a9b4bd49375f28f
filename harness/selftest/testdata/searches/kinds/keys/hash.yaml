scenario: hash
title: a cached order has its status
system: shop
faults: redis-data-loss
horizon: 1h
steps:
  - start: {program: web}
  - send: {to: web, post: /orders}
expect:
  - check:
      title: the cache agrees
      never: select * from orders where exists (select 1 from cached) and status not in (select status from cached)
      of: orders
