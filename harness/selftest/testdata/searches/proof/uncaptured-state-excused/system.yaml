system: s
databases: {main: {schema: schema.sql}}
needs: {python: [psycopg2]}
services: {pay: {host: api.pay.example, key: Idempotency-Key, calls: {charge: {post: /charges, ref: guest}}}}
programs: {web: {command: ["${python}", app.py], ready: {port: 3000}}}
facts: {tickets: {sql: "select * from tickets"}}
