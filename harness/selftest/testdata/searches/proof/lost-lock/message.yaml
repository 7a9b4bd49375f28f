scenario: message
title: the bonus is granted once
system: lost-lock
faults: keys-lost
horizon: 1h
steps:
  - start: {program: consumer}
expect:
  - check: {fact: bonuses, count: 1}
