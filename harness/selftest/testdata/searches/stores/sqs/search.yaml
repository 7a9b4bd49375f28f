scenario: search
title: each event is saved, and the parcel is at the latest step
system: sqs
faults: transient
horizon: 10m
steps:
  - run: {program: send}
  - start: {program: worker}
expect:
  - check: {fact: events, set: [1, 2]}
  - check: {fact: parcels, column: [2]}
