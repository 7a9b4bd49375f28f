system: lib-pq
title: lib/pq, a PostgreSQL driver for Go's database/sql, compared with pgx
databases: {main: {schema: schema.sql}}
programs:
  book: {build: {go: ./book}, command: [book], env: {DRIVER: pgx}}
variants:
  lib-pq:
    env: {DRIVER: postgres}
    fails: [{scenario: lost-reply, check: bookings}]
facts: {bookings: {sql: select item from bookings}}
