scenario: publish-unheard
title: "negative control: the broker's confirmation is lost, and the job is published twice"
system: rabbitmq
steps:
  - start: {program: publish}
  - breakpoint: {worker: publish, event: publish jobs, phase: reply}
  - sever: {worker: publish}
  - wait: {worker: publish}
expect:
  - check: {exposes: the job is queued twice, fact: jobs, column: [receipt 7, receipt 7]}
