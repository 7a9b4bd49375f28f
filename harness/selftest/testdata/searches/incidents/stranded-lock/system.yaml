system: stranded-lock
needs: {python: [psycopg2]}
databases:
  main: {setup: [migrate]}
redis: {}
services:
  mail: {host: mail.example, calls: {send: {post: /messages, ref: to}}}
programs:
  migrate: {command: ["${python}", app.py, migrate]}
  remind: {command: ["${python}", app.py, remind]}
facts:
  carts: {database: main, sql: "select email, reminded from carts order by email"}
variants:
  broken: {env: {VERSION: broken}}
