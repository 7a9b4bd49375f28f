system: jump
databases:
  main: {schema: schema.sql}
needs: {python: [psycopg2]}
services:
  smtp: {}
programs:
  worker: {command: ["${python}", worker.py]}
facts:
  late: {sql: "select id, round(extract(epoch from tried - claimed))::int as seconds from letters where sent is null or tried - claimed > '1 minute'"}
variants:
  broken: {env: {BROKEN: "1"}}
