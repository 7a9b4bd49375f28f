scenario: ONC1
title: "negative control: M1 is marked before it is sent; a crash in between, and it is lost forever"
system: outbox
variant: mark-before-send
steps:
  - run: {program: accept}
  - start: {program: publish}
  - breakpoint: {worker: publish, event: commit, nth: 1, phase: reply}
  - kill: {worker: publish}
  - check: {title: already marked sent, fact: sent, column: [M1]}
  - run: {program: publish-all, prints: "RESULT NOTHING"}
  - advance: {by: 24h}
  - run: {program: publish-all, as: a-day-later, prints: "RESULT NOTHING"}
  - run: {program: consume-all, prints: "RESULT NOTHING"}
  - run:
      program: verify
      exit: 1
      prints: ["SENDER contracts=1 unsent=0 sent=1", "marked sent and never delivered: M1"]
expect:
  - check:
      exposes: a message is marked sent, but will never be delivered
      title: deliveries of M1
      fact: deliveries
      of: sent
      rows: []
  - check: {fact: unsent, of: outbox, rows: []}
  - check: {fact: inbox, of: outbox, rows: []}
  - check: {fact: ledger, of: outbox, rows: []}
  - check: {worker: publish, ended: {signal: KILL}}
