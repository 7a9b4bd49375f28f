scenario: two-workers
title: two workers look for jobs at once, and the job runs once
system: payload
tags: [slow]
faults: race
horizon: 1h
steps:
  - submit: {job: ship}
  - concurrently:
      - run: {program: once, as: a}
      - run: {program: once, as: b}
expect:
  - check: {fact: jobs, column: [true]}
  - check:
      journal: partner.ship
      count: {effects: 1}
