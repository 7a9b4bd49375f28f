system: blmove
redis: {}
needs: {python: [psycopg2, redis]}
services: {mail: {host: api.mail.example, calls: {send: {post: /send, ref: to}}}}
programs:
  worker: {command: ["${python}", app.py, worker]}
  leased: {command: ["${python}", app.py, worker], lease: 1m}
jobs: {letter: {command: /usr/bin/python3 app.py enqueue}}
variants: {naps: {env: {NAPS: "1"}}}
