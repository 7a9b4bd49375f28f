system: requests
databases: {main: {schema: schema.sql}}
needs: {python: [psycopg2]}
programs:
  ledger: {command: ["${python}", app.py, ledger], ready: {port: 3000}}
  shop: {command: ["${python}", app.py, shop], ready: {port: 4000}}
facts: {balance: {sql: select cents from accounts}}
variants:
  no-check: {env: {VARIANT: no-check}}
  checks-first: {env: {VARIANT: checks-first}}
  fails-open: {env: {VARIANT: fails-open}}
  lock-expires: {env: {VARIANT: lock-expires}}
  cancels: {env: {VARIANT: cancels}}
  needs-receipt: {env: {VARIANT: needs-receipt}}
  trusts-check: {env: {VARIANT: trusts-check}}
