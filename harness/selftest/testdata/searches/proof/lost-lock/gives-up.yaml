scenario: gives-up
title: a known duplicate does not hide an error
system: lost-lock
faults: {only: redis-data-loss, keys: ["lock:*"], at: [bonuses]}
horizon: 5m
steps:
  - start: {program: strict}
  - send: {to: strict, post: /bonus}
expect:
  - check: {fact: bonuses, count: 1}
  - check: {title: no error, never: select distinct status from attempts where status = 500, of: attempts}
