scenario: DL4
title: the queue refuses a message twice; the backoff grows, and then the message is sent once
system: outbox
steps:
  - run: {program: accept}
  - start: {program: publish, as: p1}
  - breakpoint: {worker: p1, event: queue-write, nth: 1, phase: request}
  - fail: {worker: p1, sqlstate: "53100"}
  - wait: {worker: p1, exit: 1}
  - check: {title: backoff after 1 failure, fact: outbox_rests, rows: [[M1, 1, 1, true]]}
  - run: {program: publish, as: too-early, prints: "RESULT NOTHING"}
  - advance: {by: 1s}
  - start: {program: publish, as: p2}
  - breakpoint: {worker: p2, event: queue-write, nth: 1, phase: request}
  - fail: {worker: p2, sqlstate: "53100"}
  - wait: {worker: p2, exit: 1}
  - check: {title: backoff after 2 failures, fact: outbox_rests, rows: [[M1, 2, 2, true]]}
  - check: {title: queue after 2 failures, fact: deliveries, of: unsent, rows: []}
  - advance: {by: 2s}
  - run: {program: publish-all, as: p3, prints: ["LOCKED msg=M1", "RESULT SENT"]}
  - run: {program: verify, prints: ["SENDER contracts=1 unsent=0 sent=1", "QUEUE deliveries=1"]}
expect:
  - check: {fact: outbox, row: {msg_id: M1, sent: true, failures: 2}}
  - check: {title: deliveries of M1, fact: deliveries, count: 1}
  - check: {worker: p1, line: "RESULT PUT_OFF failures=1 delay=1s"}
  - check: {worker: p2, line: "RESULT PUT_OFF failures=2 delay=2s"}
