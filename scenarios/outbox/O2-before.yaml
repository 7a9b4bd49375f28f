scenario: O2-before
title: the publisher exits just before the queue's commit; nothing is delivered, and M1 is unsent
system: outbox
variant: crash-before-queue-commit
steps:
  - run: {program: accept}
  - run: {program: publish, exit: 73, prints: ["LOCKED msg=M1", "CRASH before-queue-commit"]}
  - run:
      program: verify
      prints: ["SENDER contracts=1 unsent=1 sent=0", "QUEUE deliveries=0 acked=0 unacked=0"]
expect:
  - check: {worker: publish, ended: {exit: 73}}
  - check: {fact: deliveries, of: outbox, rows: []}
  - check: {fact: unsent, column: [M1]}
