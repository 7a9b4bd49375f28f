system: shop
needs: {python: [psycopg2]}
databases: {main: {setup: [migrate]}}
redis: {}
programs:
  migrate: {command: ["${python}", app.py, migrate]}
  web: {command: ["${python}", app.py, web], ready: {port: 3000}}
facts:
  orders: {database: main, sql: select status from orders}
  cached: {redis: HGETALL cached}
  cart: {redis: GET cart}
variants:
  broken: {env: {VERSION: broken}}
