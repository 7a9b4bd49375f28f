system: consumer-polls-rarely
databases: {main: {schema: schema.sql}}
redis: {}
needs: {python: [psycopg2]}
programs:
  web: {command: ["${python}", app.py, web], ready: {port: 3000}}
  worker: {command: ["${python}", app.py, worker]}
  metrics: {command: ["${python}", app.py, metrics]}
facts: {orders: {database: main, sql: "select state from orders"}}
