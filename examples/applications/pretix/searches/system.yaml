system: pretix-orders
title: the orders of pretix, a ticket shop
needs: {commands: [curl, ../../../.cache/releases/pretix-2026.10.1/bin/gunicorn]}
databases: {main: {setup: [setup]}}
redis: {}
services: {smtp: {}}
programs:
  setup: {command: [searches/python, setup.py], folder: .., env: {EXPIRE: "1"}}
  web:
    command: [searches/python, -m, gunicorn, pretix.wsgi, --bind, "127.0.0.1:8000", --preload, --threads, "2", --timeout, "0"]
    folder: ..
    ready: {port: 8000}
  worker:
    command: [searches/python, -m, celery, --app, pretix.celery_app, --skip-checks, worker, --pool, solo, --without-mingle, --without-gossip, --without-heartbeat]
    folder: ..
  expire:
    command: [searches/python, -m, pretix, runperiodic, --tasks, pretix.base.services.orders.expire_orders]
    folder: ..
jobs:
  order: {command: "./life order ${n}", folder: ..}
  mailed-order: {command: "./order ${n}", folder: ..}
  pay: {command: "./life pay ${n}", folder: ..}
  cancel: {command: "./life cancel ${n}", folder: ..}
