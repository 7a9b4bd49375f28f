# https://dramatiq.io/advanced.html#message-persistence: messages are delivered at least once.
scenario: pipeline
title: each message of a pipeline is processed at least once
system: dramatiq
tags: [slow]
faults: transient
horizon: 2h
steps:
  - run: {program: enqueue}
  - start: {program: worker}
expect:
  - check:
      title: each step is done
      never: |
        select value as missing from json_each('["pack", "ship"]') where value not in (select ref from calls where effect)
      of: calls
      known:
        - was: [{missing: ship}]
          at: [script enqueue dramatiq in worker]
          reason: the message is acknowledged although its successor was not enqueued
        - was: [{missing: pack}, {missing: ship}]
          at: [script fetch dramatiq]
          reason: a message whose fetch gets no reply stays with its worker until that dies
