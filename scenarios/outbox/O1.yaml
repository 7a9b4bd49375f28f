scenario: O1
title: the sender exits after the commit of contract and message; the message waits to be sent
system: outbox
variant: crash-after-accept
steps:
  - run: {program: accept, exit: 73, prints: "CRASH after-accept"}
  - run:
      program: verify
      prints:
        - "SENDER contracts=1 unsent=1 sent=0"
        - "QUEUE deliveries=0 acked=0 unacked=0"
        - "RECEIVER inbox=0 ledger=0"
        - "BOOKS UNDER WAY"
expect:
  - check: {worker: accept, ended: {exit: 73}}
  - check: {fact: contracts, rows: [[R1, 25]]}
  - check: {fact: unsent, column: [M1]}
  - check: {fact: outbox, row: {msg_id: M1, contract_id: R1, amount: 25, sent: false}}
  - check: {fact: deliveries, of: outbox, rows: []}
  - check: {fact: inbox, of: outbox, rows: []}
  - check: {fact: ledger, of: outbox, rows: []}
