system: go-mysql
title: Go's MySQL driver
databases:
  main: {server: mysql, schema: shop.sql}
programs:
  order: {build: {go: ./order}, command: [order]}
facts:
  orders: {sql: select item from orders}
variants:
  mysql-1.3.0:
    env: {GOFLAGS: -modfile=mysql-1.3.0.mod}
    fails: [{scenario: lost-reply, check: orders}]
