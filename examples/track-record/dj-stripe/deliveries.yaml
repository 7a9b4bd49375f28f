# https://github.com/dj-stripe/dj-stripe/issues/1239: dj-stripe 2.10.3 fails, 2.11.0 passes.
scenario: deliveries
title: whatever fails, an event is handled once, and a duplicate of it is no error
system: dj-stripe
tags: [slow]
faults: transient
horizon: 2h
steps:
  - start: {program: web}
  - submit: {job: customer}
expect:
  - check: {fact: customers, column: [ann1@example.com]}
  - check:
      title: a duplicate gets no error
      never: select distinct status from attempts, fault where status >= 500 and kind like '%duplicate'
      of: attempts
  - check:
      title: the handler runs once
      fact: handled
      count: 1
  - check: {title: a delivery is marked as processed, effects: main.djstripe_webhookeventtrigger, with: {processed: "true"}, count: {min: 1}}
