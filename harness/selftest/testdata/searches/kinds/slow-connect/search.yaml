scenario: search
title: the message is sent
system: slow-connect
faults: slow-connect
horizon: 10m
steps:
  - run: {program: report}
expect:
  - check: {journal: chat, count: {effects: 1}}
