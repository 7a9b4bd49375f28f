system: charge
title: a worker that charges for orders, with a new idempotency key for each attempt
databases: {main: {setup: [migrate]}}
services: {stripe: {}}
programs:
  migrate: {build: {go: ./examples/recipes/charge}, command: [charge, migrate]}
  worker: {build: {go: ./examples/recipes/charge}, command: [charge, worker]}
facts: {orders: {sql: "select status from orders order by id"}}
variants:
  fixed: {env: {FIXED: "1"}}
