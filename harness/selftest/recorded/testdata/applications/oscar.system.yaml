system: oscar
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
    command: [sh, -c, python -m django migrate --run-syncdb && python -m django shell <seed.py]
    folder: ..
  worker:
    command: [python, -m, django, runserver, --noreload]
    folder: ..
    ready: {listens: true}
    host: worker
jobs:
  order: {command: 'python buy.py ann ${n}', folder: ..}
  rival: {command: 'python buy.py bob ${n}', folder: ..}
  process: {after: order, command: 'sh staff.sh process ${n}', folder: ..}
  cancel: {after: order, command: 'sh staff.sh cancel ${n}', folder: ..}
