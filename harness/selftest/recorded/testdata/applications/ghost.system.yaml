system: ghost
databases:
  main:
    server: mysql
    setup: [setup]
services:
  anthropic: {}
  oauth: {}
  openai: {}
  sendgrid: {}
  slack: {}
  smtp: {}
  stripe: {}
  twilio: {}
  webpush: {}
  ghost:
    host: updates.ghost.org
    calls:
      get: {get: /}
webhooks: localhost:2368/members/webhooks/stripe/
programs:
  setup:
    command: [node, setup.js]
    folder: ..
  worker:
    command: [node, current/index.js]
    folder: ..
    ready: {listens: true}
    host: worker
jobs:
  donate: {command: './donate ${n}', folder: ..}
  gift: {command: './gift ${n}', folder: ..}
