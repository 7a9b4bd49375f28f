system: sqs
databases: {main: {schema: schema.sql}}
sqs: {}
needs: {python: [psycopg2, boto3]}
programs:
  send: {command: ["${python}", app.py, send]}
  worker: {command: ["${python}", app.py, work]}
facts:
  events: {database: main, sql: select step from events}
  parcels: {database: main, sql: select step from parcels}
variants:
  ignores-failed: {env: {VARIANT: ignores-failed}}
  last-wins: {env: {VARIANT: last-wins}}
