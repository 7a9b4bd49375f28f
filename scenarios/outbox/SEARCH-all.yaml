scenario: SEARCH-all
title: whatever fails, a contract is booked exactly once
system: outbox
tags: [slow]
faults: transient
limits: ["With the default of 5 failures, a long outage of the receiver's database parks the message as a dead letter."]
steps:
  - run: {program: accept}
  - start: {program: publish-all}
  - start: {program: consume-all, args: {max-failures: 1000}}
expect:
  - check: {fact: ledger, rows: [[contracts, 25]]}
