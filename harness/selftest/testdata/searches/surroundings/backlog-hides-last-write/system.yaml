system: backlog-hides-last-write
databases: {main: {schema: schema.sql}}
needs: {python: [psycopg2]}
services: {render: {host: api.render.example, key: Idempotency-Key, calls: {report: {post: /reports, ref: job}}}}
programs: {worker: {command: ["${python}", app.py]}}
facts: {payouts: {sql: "select job from payouts order by job"}}
