scenario: ID-same
title: M1 is redelivered with different formatting; field order, 25.0 and white space don't matter
system: outbox
steps:
  - run: {program: accept}
  - run: {program: publish-all}
  - run: {program: consume-all}
  - check: {title: inbox before, as: before, fact: inbox, count: 1}
  - run:
      program: conflict
      as: other-order
      args: {payload: '{"amount": 25, "contract": "R1"}'}
      prints: "RESULT DUPLICATE"
  - run:
      program: conflict
      as: decimal
      args: {payload: '{"contract": "R1", "amount": 25.0}'}
      prints: "RESULT DUPLICATE"
  - run:
      program: conflict
      as: exponent
      args: {payload: '{"amount":2.50e+1,"contract":"R1"}'}
      prints: "RESULT DUPLICATE"
  - run:
      program: conflict
      as: escaped
      args: {payload: ' { "\u0061mount" : 25 , "contract" : "\u00521" } '}
      prints: "RESULT DUPLICATE"
  - run: {program: verify, prints: ["QUEUE deliveries=5 acked=5 unacked=0 dead=0", "BOOKS BALANCED"]}
expect:
  - check: {title: inbox after, fact: inbox, unchanged_since: before}
  - check: {fact: ledger, rows: [[contracts, 25]]}
  - check: {fact: acked, count: 5}
  - check: {fact: dead_letters, of: deliveries, rows: []}
