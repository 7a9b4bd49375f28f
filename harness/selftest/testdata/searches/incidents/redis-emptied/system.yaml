system: redis-emptied
needs: {python: [psycopg2, redis]}
databases:
  main: {setup: [migrate]}
redis: {}
services: {resend: {}}
programs:
  migrate: {command: ["${python}", app.py, migrate]}
  worker: {command: ["${python}", app.py, worker]}
facts:
  reminders: {database: main, sql: select state from reminders order by id}
variants:
  broken: {env: {VERSION: broken}}
