system: running-after-failover
needs: {python: [psycopg2]}
databases:
  main: {setup: [migrate]}
services:
  reports: {host: reports.example, calls: {build: {put: "/reports/{id}"}}}
programs:
  migrate: {command: ["${python}", app.py, migrate]}
  scheduler: {command: ["${python}", app.py, scheduler]}
facts:
  jobs: {sql: "select id, status from jobs order by id"}
variants:
  broken: {env: {VERSION: broken}}
