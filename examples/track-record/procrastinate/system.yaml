system: procrastinate
title: Procrastinate, a job queue on PostgreSQL
needs: {commands: [../../../.cache/releases/procrastinate-3.10.0/bin/procrastinate]} # from ../install
databases: {main: {setup: [setup]}}
services: {work: {host: api.work.example, calls: {done: {post: /done}}}}
programs:
  setup: {command: [./python, -m, procrastinate, --app=tasks.app, schema, --apply]}
  worker: {command: [./python, -m, procrastinate, --app=tasks.app, worker]}
facts:
  jobs: {sql: "select status::text from procrastinate_jobs where task_name = 'work' order by id"}
