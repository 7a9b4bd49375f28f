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
