scenario: PG-sender
title: the sender's server is killed before M1 is marked, and recovered; M1 is sent again, and booked once
system: outbox
steps:
  - run: {program: accept}
  - start: {program: publish}
  - breakpoint: {worker: publish, event: commit, nth: 1, phase: reply}
  - database: {name: sender, do: crash}
  - database: {name: sender, do: restart}
  - release: {worker: publish}
  - wait: {worker: publish, exit: 1}
  - check: {title: contracts after the recovery, fact: contracts, rows: [[R1, 25]]}
  - check: {title: unsent after the recovery, fact: unsent, column: [M1]}
  - run: {program: publish-all, prints: "QUEUED msg=M1 delivery=2"}
  - run: {program: consume-all, prints: ["RECEIVED msg=M1 BOOKED", "RECEIVED msg=M1 DUPLICATE"]}
  - run: {program: verify, prints: ["acked=2", "inbox=1 ledger=25", "BOOKS BALANCED"]}
expect:
  - check: {fact: sent, column: [M1]}
  - check: {fact: ledger, rows: [[contracts, 25]]}
