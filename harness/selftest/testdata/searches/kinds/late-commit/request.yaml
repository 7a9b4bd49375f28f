scenario: request
title: both orders are shipped, whichever commits first
system: late-commit
faults: [race, late-commit]
horizon: 10m
steps:
  - start: {program: worker}
  - start: {program: web}
  - concurrently:
      - send: {to: web, post: /orders, json: {item: lamp}}
      - send: {to: web, post: /orders, json: {item: desk}}
expect:
  - check: {fact: shipped, column: [true, true]}
