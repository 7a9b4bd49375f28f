scenario: O1-before
title: the sender exits just before its commit; neither contract nor message is saved
system: outbox
variant: crash-before-accept
steps:
  - sql: {database: sender, run: "insert into contract (id, amount) values ('R0', 1)"}
  - run: {program: accept, exit: 73, prints: "CRASH before-accept"}
  - run: {program: verify, prints: ["SENDER contracts=1 unsent=0 sent=0", "BOOKS BALANCED"]}
expect:
  - check: {worker: accept, ended: {exit: 73}}
  - check: {fact: later_contracts, of: earlier_contracts, rows: []}
  - check: {fact: outbox, of: earlier_contracts, rows: []}
