system: bad-address-repeats-batch
databases:
  main: {schema: schema.sql}
needs: {python: [psycopg2]}
services:
  smtp: {}
programs:
  mailer: {command: ["${python}", mailer.py]}
facts:
  letters: {sql: "select recipient, state from letters order by id"}
variants:
  fixed: {env: {FIXED: "1"}}
