system: slow-service-ends
databases: {main: {schema: schema.sql}}
needs: {python: [psycopg2]}
services: {pay: {host: api.pay.example, calls: {charge: {post: /charges, ref: order}}}}
programs: {worker: {command: ["${python}", app.py]}}
facts: {orders: {sql: select status from orders}}
