system: s
databases: {main: {schema: schema.sql}}
needs: {python: [psycopg2]}
services: {mail: {host: api.mail.example, calls: {send: {post: /send}}}}
programs: {worker: {command: ["${python}", app.py]}}
facts: {jobs: {sql: "select state from jobs"}}
