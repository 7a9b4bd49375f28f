system: short-horizon-is-all-jumps
needs: {python: [psycopg2]}
databases: {main: {schema: schema.sql}}
programs:
  worker: {command: ["${python}", app.py]}
facts:
  jobs: {sql: select state from jobs}
variants:
  fixed: {env: {VARIANT: fixed}}
  too-late: {env: {VARIANT: too-late}}
  repeats-later: {env: {VARIANT: repeats-later}}
