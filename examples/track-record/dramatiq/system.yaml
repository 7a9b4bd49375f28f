system: dramatiq
title: Dramatiq, a task queue for Python, on Redis
needs: {commands: [../../../.cache/releases/dramatiq-2.2.1/bin/dramatiq]} # from ../install
redis: {}
services: {warehouse: {host: api.warehouse.example, calls: {step: {post: "/steps/{id}"}}}}
programs:
  enqueue: {command: [./python, tasks.py]}
  worker: {command: [./python, -m, dramatiq, tasks, --processes, "1", --threads, "1"]}
