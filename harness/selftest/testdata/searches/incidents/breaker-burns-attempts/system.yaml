system: breaker-burns-attempts
needs: {python: [psycopg2]}
databases:
  main: {setup: [migrate]}
services:
  bus: {host: bus.example, calls: {publish: {post: /events, ref: event}}}
programs:
  migrate: {command: ["${python}", app.py, migrate]}
  relay: {command: ["${python}", app.py, relay]}
facts:
  outbox: {sql: "select id, status from outbox order by id"}
variants:
  broken: {env: {VERSION: broken}}
  broken-3: {env: {VERSION: broken, OPENS_AFTER: "3"}}
