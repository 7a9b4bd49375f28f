system: heartbeat-dies-early
databases: {main: {schema: schema.sql}}
needs: {python: [psycopg2]}
programs: {worker: {command: ["${python}", app.py]}}
facts: {jobs: {sql: select runs from jobs}}
variants: {fixed: {env: {VARIANT: fixed}}}
