scenario: slow-payment
title: a payment is slow and comes again, and is booked once
system: rival-counts-its-attempts
steps:
  - start: {program: web}
  - start: {program: client}
  - breakpoint: {worker: web, event: update orders, phase: request}
  - resend: {worker: client}
  - advance: {by: 15m}
  - release: {worker: web}
expect:
  - check: {fact: ledger, column: [5000]}
  - check: {worker: client, ended: {any: true}} # it gives up
