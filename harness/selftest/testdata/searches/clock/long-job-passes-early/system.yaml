system: heartbeat-long-job
databases: {main: {schema: schema.sql}}
needs: {python: [psycopg2]}
services: {video: {host: api.video.example, calls: {encode: {post: /encodings, ref: job}}}}
programs: {worker: {command: ["${python}", app.py]}}
facts: {jobs: {sql: "select done from jobs"}}
variants: {half-hour: {env: {MINUTES: "30"}}}
