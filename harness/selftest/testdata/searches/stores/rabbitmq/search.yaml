scenario: search
title: an order is charged once
system: rabbitmq
faults: transient
horizon: 5m
steps:
  - run: {program: send}
  - start: {program: worker}
expect:
  - check: {journal: bank, count: {effects: 1}}
