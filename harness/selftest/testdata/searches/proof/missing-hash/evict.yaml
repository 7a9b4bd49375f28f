scenario: evict
title: an eviction may find nothing after a fault
system: missing-hash
horizon: 1h
faults: connection-reset
steps:
  - start: {program: web}
  - send: {to: web, post: /x, retry: false}
  - evict: {}
expect:
  - check: {title: no other value, never: "select * from t where v='y'", of: t}
