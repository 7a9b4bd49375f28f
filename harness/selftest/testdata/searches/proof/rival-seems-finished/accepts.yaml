scenario: accepts
title: one of two guests gets the seat
system: rival-seems-finished
faults: race
horizon: 10m
steps:
  - start: {program: accepts, as: web}
  - concurrently:
      - send: {to: web, post: /ann, status: 202}
      - send: {to: web, post: /bob, status: 202}
expect:
  - check: {fact: seats, count: 1}
