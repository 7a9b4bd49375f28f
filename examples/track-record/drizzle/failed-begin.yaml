# https://github.com/drizzle-team/drizzle-orm/issues/6241: Drizzle 1.0.0-rc.4 fails, 1.0.0-rc.5 passes.
scenario: failed-begin
title: a transaction can't begin, and the next one can use its connection
system: drizzle
tags: [orphaned-claim]
steps:
  - start: {program: order}
  - breakpoint: {worker: order, event: begin, phase: request}
  - fail: {worker: order, sqlstate: "57014"} # a timeout
  - wait: {worker: order}
expect: [check: {fact: orders, rows: [[2]]}]
