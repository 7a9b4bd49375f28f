system: rabbitmq
rabbitmq: {}
needs: {python: [pika]}
services: {bank: {host: bank.example, key: Idempotency-Key, calls: {charge: {post: /charges}}}}
programs:
  send: {command: ["${python}", app.py, send]}
  worker: {command: ["${python}", app.py, work]}
variants:
  transient: {env: {VARIANT: transient}}
  new-key: {env: {VARIANT: new-key}}
