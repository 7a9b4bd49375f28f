system: single-use-link
databases: {main: {schema: schema.sql}}
needs: {python: [psycopg2]}
services: {smtp: {}}
programs: {web: {command: ["${python}", app.py], ready: {port: 3000}}}
facts: {guests: {sql: "select id, cents from guests where used"}}
variants: {fixed: {env: {VARIANT: fixed}}}
