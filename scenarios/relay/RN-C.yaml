scenario: RN-C
title: "negative control: the write's result is ignored; 6 of 12 events are dropped without being counted"
system: relay
variant: write-result-ignored
services:
  sink.send: [{answer: {body: '{"acks":[]}'}}]
steps:
  - run:
      program: push
      args: {conf: conf/six, events: twelve}
      prints: ["RESULT pushed=12 refused=0", "ADMITTED item=t1-12"]
  - run: {program: run, args: {conf: conf/six}}
  - run:
      program: health
      args: {conf: conf/six}
      prints: ['"degraded":false,"issues":[],"self_consistent":true', '"queue_dropped_entries":0']
  - run:
      program: probe
      args: {conf: conf/six}
      exit: 2
      prints:
        - "dropped_unaccounted=6, and the relay claims queue_dropped_entries=0"
        - BAD the relay claims queue_written_bytes=1026, and it is 510
        - "RESULT: BAD"
expect:
  - check:
      exposes: six of twelve events reported as written are lost
      fact: queue
      row: {records: 6, written_bytes: 510}
  - check: {fact: counted, row: {pushed: 12, dropped: 0}}
  - check: {fact: refused, of: items, rows: []}
  - check: {journal: sink, count: {requests: 6}}
