system: rabbitmq
title: amqplib, with RabbitMQ
rabbitmq: {}
install: {npm: {amqplib: 2.4.4}}
programs:
  publish: {command: [node, publish.js]}
facts:
  jobs: {queue: jobs}
