scenario: SV-accept-before
title: the sender's connection is lost before its COMMIT arrives; accepting again writes it
system: outbox
steps:
  - sql: {database: sender, run: "insert into contract (id, amount) values ('R0', 1)"}
  - start: {program: accept}
  - breakpoint: {worker: accept, event: commit, phase: request}
  - sever: {worker: accept}
  - wait: {worker: accept, exit: 1}
  - run: {program: verify, prints: ["SENDER contracts=1 unsent=0 sent=0", "BOOKS BALANCED"]}
  - run: {program: accept, as: again, prints: "created=true"}
expect:
  - check: {fact: contracts, rows: [[R0, 1], [R1, 25]]}
  - check: {fact: unsent, column: [M1]}
