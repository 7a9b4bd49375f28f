scenario: message
title: the bonus is granted once
system: lost-lock
faults: redis-data-loss
horizon: 1h
steps:
  - start: {program: consumer}
expect:
  - check: {fact: bonuses, count: 1}
