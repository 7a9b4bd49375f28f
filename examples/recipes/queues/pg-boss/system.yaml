system: pg-boss-defaults
title: pg-boss, a job queue in PostgreSQL for Node.js
needs: {commands: [node]}
install: {npm: {pg-boss: 12.45.0}}
databases: {main: {setup: [add]}}
services: {shop: {host: api.shop.example, calls: {order: {post: /orders}}}}
programs:
  add: {command: [node, queue.js, add]}
  work: {command: [node, queue.js, work]}
facts: {job: {sql: "select state, retry_count from pgboss.job where name = 'orders'"}}
