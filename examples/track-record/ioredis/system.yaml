system: ioredis
title: ioredis, a Redis client for Node.js
needs: {commands: [node]}
install: {npm: {ioredis: 6.1.0}}
redis: {}
programs: {order: {command: [node, order.js]}}
variants:
  ioredis-6.0.0:
    install: {npm: {ioredis: 6.0.0}}
    fails: [{scenario: lost-reply, check: orders}]
facts: {orders: {redis: LRANGE orders 0 -1}}
