system: bullmq
title: BullMQ keeps its jobs in Redis
redis: {}
needs: {commands: [node]}
install: {npm: {bullmq: 6.7.12, ioredis: 6.1.0}}
services: {pay: {host: api.pay.example, calls: {charge: {post: /charges}}}}
programs:
  add: {command: [node, queue.js, add]}
  work: {command: [node, queue.js, work]}
facts:
  waiting: {redis: LRANGE bull:orders:wait 0 -1}
  completed: {redis: ZRANGE bull:orders:completed 0 -1}
