# https://github.com/vendurehq/vendure/pull/3708: Vendure 3.4.0 fails, 3.4.2 passes.
scenario: scheduled-task
title: whatever fails, the hourly task keeps running
system: vendure-scheduler
tags: [slow]
clock: {start: 2027-03-01T00:50:00Z}
faults: {only: transient, since: booted}
horizon: 4h
steps:
  - start: {program: worker}
  - mark: {as: booted}
  - advance: {by: 20m}
expect:
  - check:
      title: the task still runs in the last hours
      never: select max(time) from calls having max(time) is null or max(time) < '2027-03-01 03:00'
      of: calls
