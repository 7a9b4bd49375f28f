scenario: webhook
title: the bonus is granted once
system: lost-lock
faults: keys-lost
horizon: 1h
steps:
  - start: {program: hooks}
  - run: {program: customer}
expect:
  - check: {fact: bonuses, count: 1}
