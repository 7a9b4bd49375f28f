scenario: O1-kill-before
title: the sender is killed between contract and message; nothing is saved, and accepting again writes it
system: outbox
steps:
  - sql: {database: sender, run: "insert into contract (id, amount) values ('R0', 1)"}
  - start: {program: accept}
  - breakpoint: {worker: accept, event: insert contract, phase: reply}
  - kill: {worker: accept}
  - run: {program: verify, prints: ["SENDER contracts=1 unsent=0 sent=0", "BOOKS BALANCED"]}
  - check: {title: contracts after the kill, fact: later_contracts, of: earlier_contracts, rows: []}
  - run: {program: accept, as: again, prints: "created=true"}
expect:
  - check: {worker: accept, ended: {signal: KILL}}
  - check: {fact: contracts, rows: [[R0, 1], [R1, 25]]}
  - check: {fact: unsent, column: [M1]}
