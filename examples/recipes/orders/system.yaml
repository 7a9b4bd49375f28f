system: orders
title: a shop and its billing service, with a queue between them
databases: {main: {schema: schema.sql}}
redis: {}
services: {stripe: {}}
programs:
  shop: {command: [node, shop.js], ready: {port: 3000}}
  billing: {command: [node, billing.js], ready: {port: 4000}, host: "localhost:4000"}
jobs:
  buy: {command: npx playwright test}
facts:
  orders: {sql: "select token, status from orders order by token"}
  bought: {sql: select status from orders where token not like 'old-%'}
  disputes: {sql: select payment from disputes}
