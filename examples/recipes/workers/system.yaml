# One worker in three languages, with production addresses in its code. It claims a job, charges for it and records the
# result. Each scenario here runs against all three.
system: workers
title: the same claim, charge and finish in Go, Node.js and Python
clock: {frozen: true}
databases:
  main: {schema: schema.sql} # the workers know it as db.prod.internal
services: {stripe: {}}
programs:
  go:
    build: {go: ./examples/recipes/workers/go-worker}
    command: [go-worker, "${args.lease}"]
    args: {lease: {type: integer, default: 30}} # seconds
  node:
    needs: {commands: [node]}
    install: {npm: {pg: 8.23.1}}
    command: [node, node-worker/worker.js, "${args.lease}"]
    args: {lease: {type: integer, default: 30}}
  python:
    needs: {python: [psycopg, stripe]} # Debian: python3-psycopg, python3-stripe
    command: ["${python}", python-worker/worker.py, "${args.lease}"]
    args: {lease: {type: integer, default: 30}}
events:
  # These fragments are the same with every driver. The claim's COMMIT is `commit` 1 and the finish's is `commit` 2,
  # whether or not the driver sends BEGIN separately.
  look: {contains: "from job where state = 'due'"}
  claim: {contains: "set state = 'claimed'"}
  finish: {contains: "set state = 'done'"}
facts:
  job: {sql: "select state, attempt, lease_until is not null as leased from job order by id"}
  payments: {sql: "select job, attempt, intent from payment order by job, attempt"}
