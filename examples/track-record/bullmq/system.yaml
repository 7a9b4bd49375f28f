system: bullmq
title: BullMQ, a job queue on Redis
needs: {commands: [node]}
install: {npm: {bullmq: 6.9.0, ioredis: 6.1.0}}
redis: {}
services: {factory: {host: api.factory.example, calls: {make: {post: /make}}}}
programs:
  add: {command: [node, app.js, add]}
  worker: {command: [node, app.js, work]}
facts:
  completed: {redis: [ZCARD, "bull:jobs:completed"]}
