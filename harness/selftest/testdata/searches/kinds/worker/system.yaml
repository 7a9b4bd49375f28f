system: worker
databases: {main: {schema: schema.sql}}
needs: {python: [psycopg2]}
services:
  bank: {host: bank.example, key: {header: Idempotency-Key, keeps_errors: true}, calls: {charge: {post: /charges}}}
programs: {worker: {command: ["${python}", app.py]}}
facts: {orders: {sql: select status from orders order by id}, balance: {sql: select cents from accounts}}
variants:
  new-key: {env: {VARIANT: new-key}}
  gives-up: {env: {VARIANT: gives-up}}
  no-timeout: {env: {VARIANT: no-timeout}}
  claims-twice: {env: {VARIANT: claims-twice}}
  oldest-first: {env: {VARIANT: oldest-first}}
  unfenced: {env: {VARIANT: unfenced}}
  never-reconnects: {env: {VARIANT: never-reconnects}}
