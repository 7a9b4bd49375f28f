system: owners
needs: {python: [psycopg2]}
databases: {main: {setup: [migrate]}}
services: {push: {host: push.example, calls: {send: {post: /send}}}}
programs:
  migrate: {command: ["${python}", app.py, migrate], env: {NAME: none}}
  worker: {command: ["${python}", app.py, worker], env: {NAME: "${worker}"}}
facts:
  jobs: {sql: select done from jobs}
