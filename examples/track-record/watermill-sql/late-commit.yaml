# https://github.com/ThreeDotsLabs/watermill/issues/311: watermill-sql 1.4.0 fails, 3.1.0 passes.
scenario: late-commit
title: of two orders, the one that is written first commits last, and is still read
system: watermill-sql
tags: [commit-order]
steps:
  - start: {program: work}
  - start: {program: add, as: first, args: {item: 1}}
  - breakpoint: {worker: first, event: commit, phase: request}
  - run: {program: add, as: second, args: {item: 2}}
  - wait: {worker: work, rest: true} # it has polled again
  - release: {worker: first}
expect: [check: {journal: shop, field: ref, set: ["1", "2"]}]
