system: leader-lease
databases: {main: {schema: schema.sql}}
needs: {python: [psycopg2]}
services: {files: {host: api.files.example, calls: {export: {post: /exports, ref: export}}}}
programs: {worker: {command: ["${python}", app.py]}}
facts: {exports: {sql: select done from exports}}
variants: {no-renewal: {env: {VARIANT: no-renewal}}}
