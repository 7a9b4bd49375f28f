system: subscription
title: a monthly plan at Stripe, with 100 credits for each paid invoice
databases: {main: {setup: [migrate]}}
services: {stripe: {}}
webhooks: localhost:3000/webhooks/stripe
programs:
  migrate: {command: [node, migrate.js]}
  web: {command: [node, server.js], ready: {port: 3000}}
jobs:
  subscribe: {command: "curl -fsSL -d '' localhost:3000/accounts/user1/subscribe"}
facts:
  accounts: {sql: select name from accounts order by name}
  plan: {sql: select plan from accounts where name = 'user1'}
  credits: {sql: select credits from accounts where name = 'user1'}
