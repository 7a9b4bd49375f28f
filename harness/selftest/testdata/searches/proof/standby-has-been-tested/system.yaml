system: standby
databases: {main: {schema: schema.sql}}
needs: {python: [psycopg2]}
programs: {worker: {command: ["${python}", app.py], ready: {line: leading}}}
facts: {balance: {sql: "select cents from accounts"}}
variants:
  polls: {env: {VARIANT: polls}}
  local: {env: {VARIANT: local}}
