system: ghost-stripe
title: the donations and gifts of Ghost, a publishing platform
needs: {commands: [node, curl, current/node_modules/.bin/knex-migrator]} # from install
databases: {main: {server: mysql, setup: [setup]}}
services: {stripe: {}, smtp: {}}
webhooks: localhost:2368/members/webhooks/stripe/
ignore: [updates.ghost.org, explore.ghost.org]
programs:
  setup: {command: [node, setup.js], folder: .., env: {NODE_ENV: production}}
  server:
    command: [node, current/index.js]
    folder: ..
    env: {NODE_ENV: production, WEBHOOK_SECRET: whsec_only_for_this_example}
    ready: {line: Ghost booted}
jobs:
  donate: {command: "./donate ${n}", folder: ..}
  gift: {command: "./gift ${n}", folder: ..}
facts:
  donations: {sql: select email from donation_payment_events}
  gifts: {sql: select status from gifts}
