scenario: cut-short
title: a failure that planning has seen counts, although the search ends before its turn
system: saga-refund
faults: [transient, permanent-error]
steps:
  - start: {program: saga}
  - sql: {run: insert into bookings (cents) values (4900)}
expect:
  - check: {fact: bookings, column: [confirmed]}
