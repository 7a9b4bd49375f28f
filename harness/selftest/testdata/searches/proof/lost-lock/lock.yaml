scenario: lock
title: the bonus is granted once
system: lost-lock
faults: {only: redis-data-loss, keys: ["lock:*"]}
steps:
  - start: {program: web}
  - send: {to: web, post: /bonus}
expect:
  - check: {fact: bonuses, count: 1}
