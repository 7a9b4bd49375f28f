system: retry-outlives-lease
databases: {main: {schema: schema.sql}}
needs: {python: [psycopg2]}
services: {resend: {}}
programs: {worker: {command: ["${python}", app.py]}}
facts: {payouts: {sql: "select job from payouts order by job"}}
variants: {fixed: {env: {VARIANT: fixed}}, long-lease: {env: {LEASE: 10 min}}}
