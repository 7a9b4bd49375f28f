scenario: search
title: one of two guests gets the seat
system: rival-sleeps
faults: race
horizon: 5m
steps:
  - start: {program: web}
  - concurrently:
      - send: {to: web, post: /ann, status: [200, 409]}
      - send: {to: web, post: /bob, status: [200, 409]}
expect:
  - check: {fact: seats, count: 1}
