system: rival-sleeps
databases: {main: {schema: schema.sql}}
needs: {python: [psycopg2]}
programs:
  web: {command: ["${python}", app.py], ready: {port: 3000}}
  single: {command: ["${python}", app.py], ready: {port: 3000}, one_instance: true}
facts: {seats: {sql: "select guest from seats order by guest"}}
variants:
  fixed: {env: {VARIANT: fixed}}
  mutex: {env: {VARIANT: mutex}}
