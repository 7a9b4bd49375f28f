scenario: search
title: the order is paid, and charged once
system: slow-service-ends
faults: {only: [delay], lasting: 5s}
horizon: 1h
steps:
  - start: {program: worker}
  - sql: {run: insert into orders default values}
expect:
  - check: {fact: orders, rows: [[paid]]}
  - check: {journal: pay, count: {effects: 1}}
