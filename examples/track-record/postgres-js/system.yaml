system: postgres-js
title: Postgres.js, a PostgreSQL driver for Node.js
needs: {commands: [node]}
install: {npm: {postgres: 4.0.0}}
databases: {main: {schema: schema.sql}}
services: {shop: {host: api.shop.example, calls: {order: {post: /orders}}}}
programs: {order: {command: [node, order.js]}}
variants:
  postgres-3.4.11:
    install: {npm: {postgres: 3.4.11}}
    fails: [{scenario: lost-transaction, check: bills}]
facts: {bills: {sql: select count(*) from bills}}
