system: sqlite
databases: {main: {server: sqlite, schema: schema.sql}}
needs: {python: [sqlite3]}
services: {bank: {host: bank.example, key: Idempotency-Key, calls: {charge: {post: /charges}}}}
programs: {worker: {command: ["${python}", app.py]}}
variants:
  fixed: {env: {VARIANT: fixed}}
