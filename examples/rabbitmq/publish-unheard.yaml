scenario: publish-unheard
title: "negative control: the broker's confirmation is lost, and the job is published twice"
system: rabbitmq
deadline: 5m # RabbitMQ starts slowly on a busy machine
steps:
  - start: {program: publish}
  - breakpoint: {worker: publish, event: rabbitmq, nth: 7, phase: reply} # -v shows the numbers
  - sever: {worker: publish}
  - wait: {worker: publish}
  - run: {program: read}
expect:
  - check: {exposes: the job is queued twice, file: jobs, column: [receipt 7, receipt 7]}
