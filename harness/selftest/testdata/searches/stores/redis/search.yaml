scenario: search
title: a letter is posted once
system: redis
faults: transient
horizon: 10m
steps:
  - start: {program: worker}
  - submit: {job: add}
expect:
  - check: {fact: posted, column: [1]}
