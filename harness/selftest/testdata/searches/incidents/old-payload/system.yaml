system: old-payload
needs: {python: [psycopg2, redis]}
redis: {}
services: {resend: {}}
programs:
  worker: {command: ["${python}", app.py, worker]}
  old-worker: {command: ["${python}", app.py, worker], env: {RELEASE: "1"}}
  old-enqueue: {command: ["${python}", app.py, enqueue, "${args.user}"], args: {user: string}, env: {RELEASE: "1"}}
facts:
  due: {redis: ZRANGE due 0 -1}
  dead: {redis: SMEMBERS dead}
variants:
  broken: {env: {VERSION: broken}}
