system: rabbitmq
title: amqplib, with RabbitMQ
rabbitmq: {}
install: {npm: {amqplib: 2.4.6}}
programs:
  publish: {command: [node, publish.js]}
facts:
  jobs: {queue: jobs}
