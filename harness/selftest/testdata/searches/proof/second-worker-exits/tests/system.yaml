system: p2
databases:
  main: {setup: [setup]}
programs:
  worker: {command: [flock, -n, /tmp/worker.lock, node, worker.js], folder: ..}
  setup: {command: [/usr/bin/python3, migrate.py], folder: ..}
jobs:
  job: {sql: "insert into bonuses (cents) values (10${n})"}
