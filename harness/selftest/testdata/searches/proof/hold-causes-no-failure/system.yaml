system: hold-causes-no-failure
databases: {main: {schema: schema.sql}}
needs: {python: [psycopg2]}
programs:
  deadline: {command: ["${python}", app.py, deadline], ready: {port: 3000}}
  queue: {command: ["${python}", app.py, queue], ready: {port: 3000}}
facts:
  seats: {sql: "select guest from seats"}
