scenario: webhook
title: the bonus is granted once
system: lost-lock
faults: redis-data-loss
horizon: 1h
steps:
  - start: {program: hooks}
  - run: {program: customer}
expect:
  - check: {fact: bonuses, count: 1}
