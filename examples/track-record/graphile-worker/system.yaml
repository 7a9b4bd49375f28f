system: graphile-worker
title: Graphile Worker, a job queue in PostgreSQL for Node.js
needs: {commands: [node]}
install: {npm: {graphile-worker: 0.17.2}}
databases: {main: {}}
programs: {install: {command: [node, install.js]}}
variants:
  graphile-worker-0.16.6:
    install: {npm: {graphile-worker: 0.16.6}}
    fails: [{scenario: two-installers, check: installed}]
facts:
  waiting: {sql: select pid from pg_stat_activity where datname = current_database() and wait_event_type = 'Lock'}
  installed: {sql: "select to_regclass('graphile_worker.jobs') is not null as jobs"}
