scenario: SEARCH
title: whatever crashes or loses a reply, an item arrives once, and counts as acked only after its ACK
system: relay
faults: {only: [crash, lost-reply, service-error], since: pushed}
services:
  sink.send:
    - {request: 1, answer: {body: '{"acks":[]}'}}
steps:
  - run: {program: push, args: {events: one}}
  - mark: {as: pushed}
  - start: {program: run}
expect:
  - check: {fact: acked, count: 1}
  - check: {journal: sink, count: {effects: 1}}
  - check:
      title: acked only after an ACK
      never: select id from acked where not exists (select * from calls where reply like '%"' || acked.id || '"%')
      of: acked
