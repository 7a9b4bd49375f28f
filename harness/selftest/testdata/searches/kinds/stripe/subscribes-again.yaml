scenario: subscribes-again
title: the end of a cancelled subscription leaves a new one alone
system: shop
faults: delay
horizon: 10m
steps:
  - start: {program: web}
  - submit: {job: subscribe}
  - stripe: {do: cancel}
  - advance: {by: 240h, pause: true}
  - submit: {job: subscribe, n: 2}
  - stripe: {do: end-period}
expect:
  - check: {fact: accounts, column: [pro]}
