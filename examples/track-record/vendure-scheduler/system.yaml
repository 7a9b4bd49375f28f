system: vendure-scheduler
title: the scheduled tasks of Vendure, a commerce platform
needs: {commands: [node]}
# With a newer @nestjs/apollo, npm never finishes resolving the peer dependencies.
install: {npm: {"@vendure/core": 3.4.2, "@nestjs/apollo": 13.1.0, "@nestjs/graphql": 13.1.0, pg: 8.23.1}}
databases: {main: {setup: [setup]}}
services: {books: {host: api.books.example, calls: {export: {post: /exports}}}}
programs:
  setup: {command: [node, worker.js, setup]}
  worker: {command: [node, worker.js], ready: {line: Vendure Worker is ready}}
jobs:
  trigger: # as the button in the dashboard does
    sql: |
      insert into scheduled_task_record ("taskId", "manuallyTriggeredAt") values ('export', now())
      on conflict ("taskId") do update set "manuallyTriggeredAt" = now()
variants:
  vendure-3.4.0:
    install: {npm: {"@vendure/core": 3.4.0}}
    fails: [{scenario: scheduled-task, check: the task still runs in the last hours}]
