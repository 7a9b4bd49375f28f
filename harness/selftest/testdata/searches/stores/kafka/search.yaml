scenario: search
title: each of two orders is charged once
system: kafka
faults: transient
horizon: 5m
steps:
  - submit: {job: send}
  - start: {program: worker}
expect:
  - check: {journal: bank, count: {effects: 2}}
