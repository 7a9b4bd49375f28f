system: late-commit
databases: {main: {schema: schema.sql}}
needs: {python: [psycopg2]}
programs:
  web: {command: ["${python}", app.py, web], ready: {port: 3000}}
  worker: {command: ["${python}", app.py, work]}
jobs: {order: {command: '${python} app.py add item-${n}'}}
facts: {shipped: {sql: "select is_shipped from orders"}}
variants: {fixed: {env: {VARIANT: fixed}}, locks: {env: {VARIANT: locks}}}
