system: old-server-bills-again
databases:
  main: {schema: schema.sql}
needs: {python: [psycopg2]}
services:
  gateway: {host: gateway.example, key: Idempotency-Key, calls: {charge: {post: /charges, does: charge, ref: customer}}}
programs:
  bill: {command: ["${python}", bill.py]}
facts:
  invoices: {sql: "select member, status from invoices order by member"}
variants:
  fixed: {env: {FIXED: "1"}}
