# https://github.com/porsager/postgres/issues/1216: Postgres.js 3.4.11 fails, 4.0.0 passes.
scenario: lost-transaction
title: a transaction loses its connection, and its second half is not saved either
system: postgres-js
tags: [stale-holder]
steps:
  - start: {program: order}
  - breakpoint: {worker: order, event: shop.order, phase: reply}
  - sql:
      run: |
        select pg_terminate_backend(pid) from pg_stat_activity
         where datname = current_database() and state = 'idle in transaction'
  - wait: {worker: order, line: 0 orders}
  - release: {worker: order}
expect: [check: {fact: bills, rows: [[0]]}]
