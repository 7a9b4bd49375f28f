system: drizzle
title: Drizzle, an ORM for Node.js
needs: {commands: [node]}
install: {npm: {drizzle-orm: 1.0.0-rc.5, pg: 8.23.1}}
databases: {main: {schema: schema.sql}}
programs: {order: {command: [node, order.js]}}
variants:
  drizzle-1.0.0-rc.4:
    install: {npm: {drizzle-orm: 1.0.0-rc.4}}
    fails: [{scenario: failed-begin, check: orders}]
facts: {orders: {sql: select item from orders}}
