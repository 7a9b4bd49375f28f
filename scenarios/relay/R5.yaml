scenario: R5
title: the queue overflows its effective capacity; every dropped byte is counted
system: relay
services:
  sink.send: [{answer: {body: '{"acks":[]}'}}]
steps:
  - run:
      program: push
      args: {conf: conf/six, events: twelve}
      exit: 2
      prints: ["RESULT pushed=12 refused=6", "REFUSED line=7 queue-full"]
  - run: {program: run, args: {conf: conf/six}}
  - run:
      program: health
      args: {conf: conf/six}
      exit: 2
      prints:
        - '"issues":["queue_dropped_entries=6","queue_dropped_bytes=516"]'
        - '"queue_offered_bytes":1026,"queue_written_bytes":510'
  - run:
      program: probe
      args: {conf: conf/six}
      prints: ["RESULT: OK", PROBE records=6, PROBE queue_written_bytes=510, PROBE queue_capacity_bytes=510]
expect:
  - check: {fact: queue, row: {records: 6, written_bytes: 510, used_bytes: 510, capacity_bytes: 510}}
  - check: {fact: refused, rows: [[t1, queue-full, 6]]}
  - check: {fact: counted, row: {pushed: 12, dropped: 6}}
  - check: {journal: sink, count: {requests: 6}}
