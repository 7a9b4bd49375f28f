system: end-of-run
databases: {main: {schema: schema.sql}}
needs: {python: [psycopg2]}
services: {video: {host: api.video.example, calls: {encode: {post: /encodings}}}}
programs:
  cron: {command: ["${python}", app.py, cron]}
  drainer: {command: ["${python}", app.py, drain]}
  caller: {command: ["${python}", app.py, call]}
facts:
  states: {sql: select distinct state from jobs}
  days_missed: {sql: select max(day) - min(day) + 1 - count(*) from reports having count(*) > 7}
