scenario: search
title: each job is mailed exactly once, and none is left
system: old-payload
faults: transient
steps:
  - start: {program: old-worker}
  - run: {program: old-enqueue, args: {user: ann}}
  - advance: {by: 15s}
  - kill: {worker: old-worker, final: true}
  - start: {program: worker}
expect:
  - check: {journal: resend.mail, count: {effects: 1}}
  - check: {fact: due, count: 0}
  - check: {fact: dead, count: 0}
