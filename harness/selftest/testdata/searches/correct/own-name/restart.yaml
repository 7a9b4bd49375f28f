scenario: restart
title: a restarted worker finishes its own job
system: owners
steps:
  - start: {program: worker, as: [w1, w2]}
  - breakpoint: {worker: [w1, w2], event: push.send, phase: request}
  - kill: {worker: w1}
  - start: {program: worker, as: w1}
  - advance: {by: 1m}
expect:
  - check: {fact: jobs, column: [true]}
