system: short-sleeps
databases: {main: {schema: schema.sql}}
needs: {python: [psycopg2]}
services: {video: {host: api.video.example, key: Idempotency-Key, calls: {publish: {post: /videos}}}}
programs: {worker: {command: ["${python}", app.py]}}
facts: {jobs: {sql: select state from jobs}}
