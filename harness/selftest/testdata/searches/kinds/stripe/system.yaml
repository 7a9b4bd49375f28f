system: shop
databases: {main: {schema: schema.sql}}
needs: {python: [psycopg2]}
services: {stripe: {}}
webhooks: localhost:3000/webhooks/stripe
programs: {web: {command: ["${python}", app.py], ready: {port: 3000}}}
jobs:
  buy: {command: curl -fsSL localhost:3000/buy}
  subscribe: {command: curl -fsSL localhost:3000/subscribe}
facts: {orders: {sql: select status from orders}, accounts: {sql: select plan from accounts}}
variants:
  trusts-page: {env: {VARIANT: trusts-page}}
  cancels-at-decline: {env: {VARIANT: cancels-at-decline}}
  expires-early: {env: {VARIANT: expires-early}}
  last-event-wins: {env: {VARIANT: last-event-wins}}
  checks-first: {env: {VARIANT: checks-first}}
  overwrites: {env: {VARIANT: overwrites}}
  keeps-plan: {env: {VARIANT: keeps-plan}}
  ends-new-plan: {env: {VARIANT: ends-new-plan}}
