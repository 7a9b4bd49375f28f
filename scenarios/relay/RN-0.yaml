scenario: RN-0
title: "negative control: sent counts as acked; the relay looks healthy with 8 acked, but the sink acked none"
system: relay
variant: sent-is-caught
services:
  sink.send: [{answer: {body: '{"acks":[]}'}}]
steps:
  - run: {program: push, args: {events: eight}}
  - run: {program: run}
  - run:
      program: health
      prints: ['"degraded":false,"issues":[],"self_consistent":true', '"acked":8,"sink_received":8,"unacked":0']
  - run:
      program: probe
      exit: 2
      prints: [PROBE sink_acks=0, BAD acked_without_ack=8, "RESULT: BAD"]
expect:
  - check:
      exposes: eight items are marked acked without an ACK from the sink
      fact: acked
      count: 8
  - check: {fact: unacked, of: items, rows: []}
  - check: {journal: sink, field: reply, set: ['{"acks":[]}', '{"acks":[]}', '{"acks":[]}', '{"acks":[]}', '{"acks":[]}', '{"acks":[]}', '{"acks":[]}', '{"acks":[]}']}
