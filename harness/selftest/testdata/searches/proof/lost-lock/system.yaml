system: lost-lock
needs: {python: [psycopg2]}
databases:
  main: {setup: [migrate]}
redis: {}
programs:
  migrate: {command: ["${python}", app.py, migrate]}
  web: {command: ["${python}", app.py, web], ready: {port: 3000}}
facts:
  bonuses: {database: main, sql: select name from bonuses}
variants:
  broken: {env: {VERSION: broken}}
