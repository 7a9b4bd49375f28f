# https://github.com/redis/ioredis/issues/2193: ioredis 6.0.0 fails, 6.1.0 passes.
scenario: lost-reply
title: an order's reply is lost, and the program goes on with the next order
system: ioredis
tags: [lost-reply]
ends: now
steps:
  - start: {program: order}
  - breakpoint: {worker: order, event: rpush, phase: reply}
  - sever: {worker: order}
expect: [check: {fact: orders, rows: [["1"], ["2"]], within: 10s}]
