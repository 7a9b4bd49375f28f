scenario: BAD-events
title: malformed and invalid events are counted by reason, and don't block others
system: relay
steps:
  - run:
      program: push
      args: {events: bad}
      exit: 2
      prints: ["RESULT pushed=11 refused=8", REPEATED item=t1-1, ADMITTED item=t2-1]
  - run: {program: run}
  - run:
      program: health
      exit: 2
      prints: '"issues":["version_mismatch_acked=1","refused field-unusable=2","refused not-json=3","refused sequence-conflict=1","refused unknown-tenant=1"]'
  - run: {program: probe, prints: ["RESULT: OK", PROBE records=2, PROBE acked=2]}
expect:
  - check: {fact: acked, column: [t1-1, t2-1]}
  - check:
      fact: refused
      rows:
        - ["", not-json, 3]
        - ["", unknown-tenant, 1]
        - [t1, field-unusable, 2]
        - [t1, sequence-conflict, 1]
        - [t2, core-version-mismatch, 1]
  - check: {fact: counted, row: {pushed: 11}}
  - check: {journal: sink, count: {requests: 2}}
