system: rabbitmq
title: amqplib, with a fresh RabbitMQ for each scenario
needs: {commands: [/usr/lib/rabbitmq/bin/rabbitmq-server]} # Debian: rabbitmq-server
install: {npm: {amqplib: 2.4.4}}
programs:
  rabbitmq:
    sidecar: true
    host: queue.internal
    command: [/usr/lib/rabbitmq/bin/rabbitmq-server]
    env: {HOME: "${scratch}", RABBITMQ_MNESIA_BASE: "${scratch}", RABBITMQ_LOG_BASE: "${scratch}", RABBITMQ_LOGS: "-", RABBITMQ_NODENAME: rabbit@localhost}
    ready: {line: completed with}
  publish: {command: [node, publish.js]}
  read: {command: [sh, -c, "node read.js > ${scratch}/jobs"]}
