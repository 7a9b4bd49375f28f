# https://github.com/lib/pq/issues/939: lib/pq 1.12.3, the newest version, fails; pgx 5.7.6 passes.
scenario: lost-reply
title: a booking whose reply is lost is made only once
system: lib-pq
tags: [lost-reply]
steps:
  - start: {program: book}
  - breakpoint: {worker: book, event: insert bookings, phase: reply}
  - sever: {worker: book}
expect: [check: {fact: bookings, rows: [[7]]}]
