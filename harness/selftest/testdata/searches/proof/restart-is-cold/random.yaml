scenario: random
title: the card is charged once
system: restarts
faults: crash
steps:
  - run: {program: charge}
expect:
  - check: {journal: stripe, count: {effects: 1}}
