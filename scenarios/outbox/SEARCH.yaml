scenario: SEARCH
title: whatever crashes or loses a reply, a contract is booked exactly once
system: outbox
faults: [crash, lost-reply, second-worker]
steps:
  - run: {program: accept}
  - start: {program: publish-all}
  - start: {program: consume-all}
expect:
  - check: {fact: ledger, rows: [[contracts, 25]]}
