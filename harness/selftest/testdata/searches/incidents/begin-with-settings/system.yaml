system: notes
needs: {python: [psycopg2]}
databases: {main: {setup: [migrate]}}
programs:
  migrate: {command: ["${python}", app.py, migrate]}
  web: {command: ["${python}", app.py, web], ready: {port: 3000}}
facts:
  notes: {sql: select id from notes}
variants:
  broken: {env: {VERSION: broken}}
