system: rival-seems-finished
databases: {main: {schema: schema.sql}}
needs: {python: [psycopg2]}
programs:
  accepts: {command: ["${python}", app.py, accepts], ready: {port: 3000}}
  conflicts: {command: ["${python}", app.py, conflicts], ready: {port: 3000}}
  seeds: {command: ["${python}", app.py, seeds]}
  rechecks: {command: ["${python}", app.py, rechecks]}
facts:
  seats: {sql: "select guest from seats"}
  balance: {sql: "select sum(cents)::int as cents from accounts"}
