system: token-rotation
needs: {python: [psycopg2]}
databases:
  main: {setup: [migrate]}
programs:
  migrate: {command: ["${python}", app.py, migrate]}
  web: {command: ["${python}", app.py, web], ready: {port: 3000}}
facts:
  tokens: {sql: "select token, successor from tokens order by token"}
variants:
  broken: {env: {VERSION: broken}}
