system: sql-side
databases: {main: {schema: schema.sql}}
needs: {python: [psycopg2]}
programs: {worker: {command: ["${python}", app.py]}}
facts: {jobs: {sql: "select state, is_cancelled from jobs"}}
variants: {fixed: {env: {VARIANT: fixed}}}
