scenario: command
title: both orders are shipped, whichever commits first
system: late-commit
faults: [race, late-commit]
horizon: 10m
steps:
  - start: {program: worker}
  - concurrently:
      - submit: {job: order}
      - submit: {job: order, n: 2}
expect:
  - check: {fact: shipped, column: [true, true]}
