system: missing-hash
needs: {python: [psycopg2]}
databases:
  main: {setup: [migrate]}
redis: {}
programs:
  migrate: {command: ["${python}", app.py, migrate]}
  web: {command: ["${python}", app.py, web], ready: {port: 3000}}
facts:
  t: {database: main, sql: select v from t}
  h: {redis: HGETALL cache:h}
