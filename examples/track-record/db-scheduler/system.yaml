system: db-scheduler
title: db-scheduler, a task scheduler for Java, on PostgreSQL
needs: {commands: [java, javac]} # and ../install db-scheduler 16.12.0
databases: {main: {schema: schema.sql, setup: [compile]}}
services:
  payments: {host: api.payments.example, key: Idempotency-Key, calls: {charge: {post: /charges}}}
  warehouse: {host: api.warehouse.example, calls: {ship: {post: /shipments}}}
programs:
  compile: {command: [javac, -cp, "../../../.cache/releases/db-scheduler-16.12.0/*", -d, classes, Shop.java]}
  worker: {command: [java, -cp, "classes:../../../.cache/releases/db-scheduler-16.12.0/*", Shop]}
facts:
  tasks: {sql: select task_name from scheduled_tasks}
