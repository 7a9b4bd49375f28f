system: redis
databases: {main: {schema: schema.sql}}
redis: {}
needs: {python: [psycopg2, redis]}
programs: {worker: {command: ["${python}", app.py, work]}}
jobs: {add: {command: "${python} app.py add", works: true}}
facts: {posted: {redis: [LLEN, posted]}}
variants:
  drops-unknown: {env: {VARIANT: drops-unknown}}
  counts-again: {env: {VARIANT: counts-again}}
