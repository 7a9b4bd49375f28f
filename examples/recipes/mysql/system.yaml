system: mysql
title: Sequelize with retries, on MySQL
databases:
  main: {server: mysql, schema: shop.sql}
programs:
  order: {command: [node, order.js], install: {npm: {sequelize: 6.37.8, mysql2: 3.27.0}}}
facts:
  orders: {sql: select customer from orders}
