system: server-never-listens
databases: {main: {schema: schema.sql}}
needs: {python: [psycopg2]}
programs: {web: {command: ["${python}", app.py], ready: {listens: true}}}
jobs: {note: {command: "curl -fsS -X PUT localhost:8000/note"}}
variants:
  fixed: {env: {VARIANT: fixed}}
  reports: {env: {VARIANT: reports}}
