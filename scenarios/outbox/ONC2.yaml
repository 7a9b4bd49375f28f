scenario: ONC2
title: "negative control: the inbox is only in memory; after the restart M1 is booked a second time"
system: outbox
variant: inbox-in-memory
steps:
  - run: {program: accept}
  - start: {program: publish, as: first}
  - breakpoint: {worker: first, event: commit, nth: 1, phase: reply}
  - kill: {worker: first}
  - run: {program: publish, as: second, prints: "RESULT SENT"}
  - start: {program: consume}
  - breakpoint: {worker: consume, event: commit, nth: 1, phase: reply}
  - kill: {worker: consume}
  - check: {title: ledger after the kill, fact: ledger, rows: [[contracts, 25]]}
  - run:
      program: consume-all
      prints: ["RECEIVED msg=M1 BOOKED", "RECEIVED msg=M1 DUPLICATE"]
  - run:
      program: verify
      exit: 1
      prints: ["RECEIVER inbox=0 ledger=50", "the ledger holds 50, and 25 was acknowledged"]
expect:
  - check:
      exposes: one message, booked twice
      fact: ledger
      rows: [[contracts, 50]]
  - check: {fact: contracts, rows: [[R1, 25]]}
  - check: {fact: delivered_messages, column: [M1]}
  - check: {fact: acked, count: 2}
  - check: {fact: inbox, of: ledger, rows: []}
