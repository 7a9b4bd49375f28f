system: page-in-the-middle
needs: {python: [psycopg2]}
databases:
  main: {setup: [migrate]}
programs:
  migrate: {command: ["${python}", app.py, migrate]}
  web: {command: ["${python}", app.py, web], ready: {port: 3000}}
facts:
  t: {database: main, sql: select v from t}
services:
  provider:
    host: api.notes.example
    calls:
      list: {get: /v1/notes, answer: {body: '{"a": 1}'}}
