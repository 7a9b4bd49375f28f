system: mongodb
databases: {main: {server: mongodb, setup: [setup]}}
needs: {python: [pymongo]}
programs:
  setup: {command: ["${python}", app.py, setup], env: {MONGO_URL: "${main.url}"}}
  worker: {command: ["${python}", app.py, work], env: {MONGO_URL: "${main.url}"}}
facts: {accounts: {query: '{"find": "accounts", "$db": "shop"}'}}
variants:
  fixed: {env: {VARIANT: fixed}}
