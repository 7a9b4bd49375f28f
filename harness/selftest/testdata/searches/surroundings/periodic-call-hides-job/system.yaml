system: periodic-call-hides-job
databases: {main: {schema: schema.sql}}
needs: {python: [psycopg2]}
services: {pay: {host: api.pay.example, key: Idempotency-Key, calls: {charge: {post: /charges, ref: order}}}}
programs: {worker: {command: ["${python}", app.py]}}
