scenario: chained
title: the order is paid after the deployment
system: shop
faults: crash
horizon: 1h
steps:
  - start: {program: release}
expect:
  - check: {fact: orders, column: [paid]}
