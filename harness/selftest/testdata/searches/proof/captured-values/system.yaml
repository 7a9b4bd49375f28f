system: captured-values
needs: {python: [psycopg2]}
databases: {main: {schema: schema.sql}}
programs:
  web: {command: ["${python}", app.py], ready: {port: 3000}}
facts:
  orders: {sql: "select id, guest, status from orders order by id"}
variants:
  fixed: {env: {VARIANT: fixed}}
