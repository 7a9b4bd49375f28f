system: known-hides-a-response
databases: {main: {schema: schema.sql}}
needs: {python: [psycopg2]}
programs: {web: {command: ["${python}", app.py], ready: {port: 3000}}}
facts: {statements: {sql: "select total from statements"}}
