# https://github.com/vendurehq/vendure/pull/3708: Vendure 3.4.0 fails, 3.4.2 passes.
scenario: scheduled-task
title: wherever the worker is killed, its hourly task keeps running
system: vendure-scheduler
tags: [slow]
clock: {start: 2027-03-01T00:50:00Z}
faults: killed
horizon: 4h
steps:
  - start: {program: worker}
  - advance: {by: 20m}
expect:
  - check:
      title: the task still runs in the last hours
      never: select max(time) from calls having max(time) is null or max(time) < '2027-03-01 03:00'
      of: calls
