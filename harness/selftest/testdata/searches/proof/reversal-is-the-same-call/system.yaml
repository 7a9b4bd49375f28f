system: reversal-is-the-same-call
needs: {python: [psycopg2]}
databases: {main: {schema: schema.sql}}
services:
  bank: {host: bank.example, key: Idempotency-Key, calls: {pay: {post: /pay}, ship: {post: /ship}}}
programs:
  worker: {command: ["${python}", app.py]}
facts:
  orders: {sql: select state from orders}
variants:
  fixed: {env: {VARIANT: fixed}}
