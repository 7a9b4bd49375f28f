scenario: command
title: a payment is paid, and charged once
system: idemkey
faults: transient
steps:
  - start: {program: web}
  - run: {program: buyer}
expect:
  - check: {fact: payments, column: [paid]}
  - check: {journal: pay, count: {effects: 1}}
