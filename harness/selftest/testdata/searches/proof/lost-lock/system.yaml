system: lost-lock
needs: {python: [psycopg2]}
databases:
  main: {setup: [migrate]}
redis: {}
sqs: {}
services: {stripe: {}}
webhooks: localhost:3001/events
programs:
  migrate: {command: ["${python}", app.py, migrate]}
  web: {command: ["${python}", app.py, web], ready: {port: 3000}}
  strict: {command: ["${python}", app.py, strict], ready: {port: 3000}}
  hooks: {command: ["${python}", app.py, hooks], ready: {port: 3001}, env: {STRIPE_WEBHOOK_SECRET: whsec_onlyfortests}}
  customer: {command: ["${python}", app.py, customer]}
  consumer: {command: ["${python}", app.py, consume], one_instance: true}
facts:
  bonuses: {database: main, sql: select name from bonuses}
variants:
  broken: {env: {VERSION: broken}}
