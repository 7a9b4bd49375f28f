scenario: file
title: one crash repeats the shipment at most once
system: restarts
faults: crash
steps:
  - run: {program: ship}
expect:
  - check: {journal: work.ship, count: {effects: {min: 1, max: 2}}}
