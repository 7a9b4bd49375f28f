scenario: O1-kill
title: the sender is killed before the reply to its COMMIT; accepting again changes nothing, and M1 arrives
system: outbox
steps:
  - start: {program: accept}
  - breakpoint: {worker: accept, event: commit, phase: reply}
  - kill: {worker: accept}
  - run: {program: verify, prints: ["SENDER contracts=1 unsent=1 sent=0", "BOOKS UNDER WAY"]}
  - check: {title: contracts after the kill, fact: contracts, rows: [[R1, 25]]}
  - check: {title: outbox after the kill, as: killed, fact: outbox, row: {msg_id: M1, amount: 25, sent: false}}
  - check: {title: queue after the kill, fact: deliveries, of: outbox, rows: []}
  - run:
      program: accept
      as: again
      prints: "ACCEPTED contract=R1 amount=25 msg=M1 created=false"
  - check: {title: outbox after the retry, fact: outbox, unchanged_since: killed}
  - run: {program: publish-all, prints: "QUEUED msg=M1 delivery=1"}
  - run: {program: consume-all, prints: "RECEIVED msg=M1 BOOKED"}
  - run: {program: verify, as: verify-end, prints: "BOOKS BALANCED"}
expect:
  - check: {worker: accept, ended: {signal: KILL}}
  - check: {fact: deliveries, rows: [[1, M1, 25, true, false]]}
  - check: {fact: ledger, rows: [[contracts, 25]]}
