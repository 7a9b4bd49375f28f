system: sleep-loop-cron
databases: {main: {schema: schema.sql}}
needs: {python: [psycopg2]}
programs: {worker: {command: ["${python}", app.py]}}
facts: {jobs: {sql: "select state from jobs"}}
