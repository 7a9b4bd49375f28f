scenario: deadline
title: one of two guests gets the seat
system: hold-causes-no-failure
faults: race
horizon: 10m
steps:
  - start: {program: deadline, as: web}
  - concurrently:
      - send: {to: web, post: /ann, status: [200, 409]}
      - send: {to: web, post: /bob, status: [200, 409]}
expect:
  - check: {fact: seats, count: 1}
