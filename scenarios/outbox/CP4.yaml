scenario: CP4
title: a publisher freezes while it holds a message; the others skip that message, and it finishes later
system: outbox
limits:
  - "A paused publisher keeps its message until it resumes: it has a lock, not a lease."
steps:
  - run: {program: accept}
  - run: {program: accept, as: accept-2, args: {contract: R2, amount: "7", msg: M2}}
  - start: {program: publish, as: p1}
  - breakpoint: {worker: p1, event: commit, nth: 1, phase: reply}
  - stop: {worker: p1}
  - run: {program: publish-all, as: p2, prints: ["LOCKED msg=M2", "RESULT NOTHING"]}
  - check: {title: unsent while p1 is paused, fact: unsent, column: [M1]}
  - continue: {worker: p1}
  - wait: {worker: p1}
  - run: {program: verify, prints: ["SENDER contracts=2 unsent=0 sent=2", "QUEUE deliveries=2"]}
expect:
  - check: {fact: sent, set: [M1, M2]}
  - check: {fact: delivered_twice, of: deliveries, rows: []}
  - check: {fact: deliveries, count: 2}
