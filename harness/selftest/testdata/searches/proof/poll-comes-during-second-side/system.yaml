system: poll-comes-during-second-side
needs: {python: [psycopg2]}
databases: {main: {schema: schema.sql}}
programs:
  worker: {command: ["${python}", app.py]}
facts:
  balance: {sql: select cents from account}
variants:
  fixed: {env: {VARIANT: fixed}}
