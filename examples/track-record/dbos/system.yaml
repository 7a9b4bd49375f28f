system: dbos
title: DBOS Transact, which keeps workflows in PostgreSQL
needs: {commands: [node]}
install: {npm: {"@dbos-inc/dbos-sdk": 4.25.14}}
databases: {main: {setup: [setup]}}
services: {shop: {host: api.shop.example, calls: {order: {post: /orders, ref: item}}}}
programs:
  setup: {command: [node, flow.js, setup]}
  start: {command: [node, flow.js, start]}
  recover: {command: [node, flow.js, recover, start]}
  sweep: {command: [node, flow.js, sweep, start]}
variants:
  dbos-4.4.9:
    install: {npm: {"@dbos-inc/dbos-sdk": 4.4.9}}
    fails: [{scenario: lost-checkpoint, check: workflow status}]
  dbos-4.24.16:
    install: {npm: {"@dbos-inc/dbos-sdk": 4.24.16}}
    fails: [{scenario: two-recoverers, check: shop ref}]
events:
  checkpoint: {contains: operation_outputs, label: insert}
  recovery: {contains: and application_version}
facts: {workflow: {sql: select status from dbos.workflow_status}}
