system: watermill-sql
title: watermill-sql, which keeps messages in PostgreSQL
databases: {main: {}}
services: {shop: {host: api.shop.example, calls: {order: {post: /orders, ref: item}}}}
programs:
  add: {build: {go: ./queue}, command: [queue, add, "${args.item}"], args: {item: integer}}
  work: {build: {go: ./queue}, command: [queue, work], ready: {event: fetch}}
variants:
  watermill-sql-1.4.0:
    env: {GOFLAGS: -modfile=watermill-sql-1.4.0.mod}
    fails: [{scenario: late-commit, check: shop ref}]
events: {fetch: {contains: 'FROM "watermill_orders"'}}
