system: neoq
title: neoq, a job queue for Go, on PostgreSQL
databases: {main: {setup: [migrate]}}
services: {warehouse: {host: api.warehouse.example, calls: {ship: {post: "/shipments/{id}"}}}}
programs:
  migrate: {build: {go: ./queue}, command: [queue, migrate]}
  enqueue: {build: {go: ./queue}, command: [queue, enqueue, "1"]}
  worker: {build: {go: ./queue}, command: [queue, work]}
facts:
  jobs: {sql: select status from neoq_jobs}
