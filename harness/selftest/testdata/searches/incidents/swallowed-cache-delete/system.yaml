system: swallowed-cache-delete
needs: {python: [psycopg2]}
databases:
  main: {setup: [migrate]}
redis: {}
programs:
  migrate: {command: ["${python}", app.py, migrate]}
  web: {command: ["${python}", app.py, web], ready: {port: 3000}}
facts:
  templates: {database: main, sql: "select id, text from templates order by id"}
variants:
  broken: {env: {VERSION: broken}}
