system: known-spares-no-run
databases: {main: {schema: schema.sql}}
needs: {python: [psycopg2]}
programs:
  web: {command: ["${python}", app.py], ready: {port: 3000}}
  worker: {command: [flock, -n, /tmp/worker.lock, "${python}", app.py, work]}
facts: {statements: {sql: "select total from statements"}}
