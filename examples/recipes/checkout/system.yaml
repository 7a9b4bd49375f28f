system: checkout
title: a shop with Stripe Checkout
databases: {main: {setup: [migrate]}}
services: {stripe: {}}
webhooks: localhost:3000/webhooks/stripe
programs:
  migrate: {command: [node, migrate.js]}
  web: {command: [node, server.js], ready: {port: 3000}}
jobs:
  buy: {command: "curl -fsSL localhost:3000/checkout -d item=${n}"} # -L follows the redirect to Stripe
facts:
  orders: {sql: select session from orders}
  reorders: {sql: select ref from reorders}
