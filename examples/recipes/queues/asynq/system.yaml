system: asynq
title: asynq keeps its tasks in Redis
redis: {}
services: {pay: {host: api.pay.example, calls: {charge: {post: /charges}}}}
programs:
  add: {build: {go: ./queue}, command: [queue, add]}
  work: {build: {go: ./queue}, command: [queue, work]}
facts:
  waiting: {redis: "LRANGE asynq:{default}:pending 0 -1"}
  active: {redis: "LRANGE asynq:{default}:active 0 -1"}
  processed: {redis: "GET asynq:{default}:processed"}
