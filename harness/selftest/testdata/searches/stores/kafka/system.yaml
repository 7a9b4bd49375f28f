system: kafka
kafka: {}
needs: {python: [confluent_kafka]}
services: {bank: {host: bank.example, key: Idempotency-Key, calls: {charge: {post: /charges}}}}
programs: {worker: {command: ["${python}", app.py, work]}}
jobs: {send: {command: "${python} app.py send"}}
variants:
  commits-first: {env: {VARIANT: commits-first}}
  new-key: {env: {VARIANT: new-key}}
  skips: {env: {VARIANT: skips}}
