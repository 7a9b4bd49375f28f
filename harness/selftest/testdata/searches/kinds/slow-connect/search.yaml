scenario: search
title: the message is sent
system: slow-connect
faults: delay
horizon: 10m
steps:
  - run: {program: report}
expect:
  - check: {journal: chat, count: {effects: 1}}
