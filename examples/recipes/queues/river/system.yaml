system: river-defaults
title: River, a job queue in PostgreSQL for Go
databases: {main: {setup: [migrate]}}
services: {shop: {host: api.shop.example, calls: {order: {post: /orders}}}}
programs:
  migrate: {build: {go: ./queue}, command: [queue, migrate]}
  insert: {build: {go: ./queue}, command: [queue, insert]}
  work: {build: {go: ./queue}, command: [queue, work]}
facts: {job: {sql: "select state, attempt from river_job"}}
