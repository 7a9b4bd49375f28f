scenario: again
title: the first attempt of a command finds the key in use
system: idemkey
faults: crash
steps:
  - start: {program: web}
  - run: {program: buyer, retry: false}
  - run: {program: buyer}
expect:
  - check: {fact: payments, column: [paid]}
