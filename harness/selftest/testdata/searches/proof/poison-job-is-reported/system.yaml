system: poison-job-is-reported
needs: {python: [psycopg2]}
databases: {main: {schema: schema.sql}}
services:
  bank: {host: bank.example, key: Idempotency-Key, calls: {pay: {post: /pay}}}
programs:
  worker: {command: ["${python}", app.py]}
facts:
  jobs: {sql: select state from jobs}
variants:
  fixed: {env: {VARIANT: fixed}}
