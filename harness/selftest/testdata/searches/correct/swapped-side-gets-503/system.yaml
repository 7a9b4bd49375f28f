system: shop
databases:
  main: {schema: [schema.sql]}
facts:
  orders: {sql: select id from orders}
programs:
  shop: {command: [/usr/bin/python3, app.py], ready: {listens: true}, one_instance: true}
