system: startup-ddl-blocks-rival
databases: {main: {schema: schema.sql}}
needs: {python: [psycopg2]}
programs: {web: {command: ["${python}", app.py], ready: {port: 3000}}}
facts: {bookings: {sql: "select guest from bookings"}}
variants: {fixed: {env: {VARIANT: fixed}}}
