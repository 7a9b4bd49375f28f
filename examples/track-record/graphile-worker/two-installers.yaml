# https://github.com/graphile/worker/issues/496: Graphile Worker 0.16.6 fails, 0.17.2 passes.
scenario: two-installers
title: two workers make their tables at the same time, and both succeed
system: graphile-worker
tags: [unlocked-migration]
steps:
  - sql: # the other worker's first statements
      session: other
      run: |
        begin;
        create schema graphile_worker;
        create table graphile_worker.migrations (
          id int primary key, ts timestamptz not null default now(), breaking boolean not null default false)
  - start: {program: install}
  - await: {fact: waiting, count: 1}
  - sql: {session: other, run: commit}
  - wait: {worker: install}
expect: [check: {fact: installed, rows: [[true]]}]
