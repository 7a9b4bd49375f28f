system: shop
needs: {python: [psycopg2]}
databases: {main: {setup: [migrate]}}
programs:
  migrate: {command: ["${python}", app.py, migrate]}
  upgrade: {command: ["${python}", app.py, upgrade]}
  worker: {command: ["${python}", app.py, worker]}
  release: {command: [sh, -c, "${python} app.py upgrade && exec ${python} app.py worker"]}
facts:
  orders: {sql: select status from orders}
  versions: {sql: select id from versions}
variants:
  broken: {env: {VERSION: broken}}
