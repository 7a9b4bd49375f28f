system: medusa
databases:
  main:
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
programs:
  setup:
    command: [sh, -c, 'medusa db:migrate --skip-scripts --skip-search && medusa exec seed.js']
    folder: ..
  worker:
    command: [medusa, start]
    folder: ..
    ready: {listens: true}
    host: worker
jobs:
  refund: {command: './refund ${n}', folder: ..}
  capture: {command: './capture ${n}', folder: ..}
  cancel: {command: './change /cancel {} ${n}', folder: ..}
