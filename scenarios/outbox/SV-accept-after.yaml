scenario: SV-accept-after
title: the reply to the sender's COMMIT is lost; accepting again writes nothing twice
system: outbox
steps:
  - start: {program: accept}
  - breakpoint: {worker: accept, event: commit, phase: reply}
  - sever: {worker: accept}
  - wait: {worker: accept, exit: 1}
  - run: {program: verify, prints: ["SENDER contracts=1 unsent=1 sent=0", "BOOKS UNDER WAY"]}
  - check: {title: contracts after the loss, fact: contracts, rows: [[R1, 25]]}
  - check: {title: outbox after the loss, as: lost, fact: outbox, row: {msg_id: M1, sent: false}}
  - run: {program: accept, as: again, prints: "created=false"}
  - run: {program: publish-all}
  - run: {program: consume-all}
  - run: {program: verify, as: verify-end, prints: "BOOKS BALANCED"}
expect:
  - check: {fact: contracts, rows: [[R1, 25]]}
  - check: {fact: sent, column: [M1]}
  - check: {title: deliveries of M1, fact: deliveries, count: 1}
  - check: {fact: ledger, rows: [[contracts, 25]]}
