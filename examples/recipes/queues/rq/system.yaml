system: rq
title: RQ 1.13.0 (from Debian 12) keeps its jobs in Redis
redis: {}
services: {pay: {host: api.pay.example, calls: {charge: {post: /charges}}}}
programs:
  add: {needs: {python: [redis, rq]}, command: ["${python}", jobs.py, add]} # Debian: python3-rq
  work: {needs: {python: [redis, rq]}, command: ["${python}", jobs.py, work]}
facts:
  waiting: {redis: "LRANGE rq:queue:orders 0 -1"}
  started: {redis: "ZRANGE rq:wip:orders 0 -1"}
  finished: {redis: "ZRANGE rq:finished:orders 0 -1"}
