# https://github.com/dbos-inc/dbos-transact-ts/issues/1314: DBOS 4.24.16 fails, 4.25.14 passes.
scenario: two-recoverers
title: two executors take over the workflow of a third one, and only one of them finishes it
system: dbos
tags: [orphaned-claim]
steps:
  - start: {program: start}
  - breakpoint: {worker: start, event: shop.order, nth: 2, phase: reply}
  - kill: {worker: start}
  - start: {program: sweep}
  - breakpoint: {worker: sweep, event: recovery, phase: reply} # it has found the workflow
  - stop: {worker: sweep}
  - start: {program: recover}
  - breakpoint: {worker: recover, event: shop.order, phase: reply}
  - continue: {worker: sweep}
  - wait: {worker: sweep}
  - release: {worker: recover}
expect: [check: {journal: shop, field: ref, column: ["1", "2", "2", "3"]}]
