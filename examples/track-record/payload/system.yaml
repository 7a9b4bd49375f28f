system: payload
title: the job queue of Payload, a content management system
needs: {commands: [node]}
install: {npm: {payload: 4.0.0-canary.36, "@payloadcms/db-postgres": 4.0.0-canary.36, graphql: 16.11.0}}
databases: {main: {setup: [setup]}}
services: {partner: {host: api.partner.example, calls: {ship: {post: /ship}}}}
programs:
  setup: {command: [node, app.js, setup]}
  worker: {command: [node, app.js, worker]}
  once: {command: [node, app.js, once]}
jobs:
  ship:
    sql: |
      insert into payload_jobs (task_slug, queue, input) values ('ship', 'default', '{"id": "order-${n}"}')
facts:
  jobs: {sql: select completed_at is not null as completed from payload_jobs}
variants:
  payload-4.0.0-canary.15:
    install: {npm: {payload: 4.0.0-canary.15, "@payloadcms/db-postgres": 4.0.0-canary.15}}
    fails: [{scenario: queued-job, check: the job is completed}]
