system: idemkey
databases: {main: {schema: schema.sql}}
needs: {python: [psycopg2]}
services:
  pay: {host: api.pay.example, key: Idempotency-Key, calls: {charge: {post: /charges}}}
programs:
  buyer: {command: [curl, -s, -H, "Idempotency-Key: k1", -d, "{\"cents\": 4900}", "http://localhost:3000/payments"], resends: 3}
  web: {command: ["${python}", web.py], ready: {port: 3000}}
facts:
  payments: {sql: "select state from payments"}
