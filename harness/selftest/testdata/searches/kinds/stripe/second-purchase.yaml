scenario: second-purchase
title: a second purchase, after one that only prepares the test
system: shop
faults: {only: [transient, buyer-never-returns], since: ready}
horizon: 25h
safety_only: true
steps:
  - start: {program: web}
  - submit: {job: buy}
  - wait: {rest: true}
  - mark: {as: ready}
  - submit: {job: buy, n: 2}
expect:
  - check: {fact: orders, column: [paid]}
