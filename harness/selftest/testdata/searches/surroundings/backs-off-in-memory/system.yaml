system: backs-off-in-memory
databases: {main: {schema: schema.sql}}
needs: {python: [psycopg2]}
services: {resend: {}}
programs: {worker: {command: ["${python}", app.py]}}
facts: {payouts: {sql: "select job from payouts order by job"}}
