system: timer
databases: {main: {schema: schema.sql}}
needs: {python: [psycopg2]}
programs: {web: {command: ["${python}", app.py], ready: {port: 3000}}}
variants: {sweep: {env: {VARIANT: sweep}}, pay: {env: {VARIANT: pay}}}
