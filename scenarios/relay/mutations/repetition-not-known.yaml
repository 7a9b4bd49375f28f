mutation: repetition-not-known
system: relay
title: a duplicate event is written again
edit:
  package: ./examples/systems/relay
  function: findEarlier
  code:
    old: 'case body == nil:'
    new: 'case body == nil || bytes.Equal(body, e.body):'
fails:
  - {scenario: CHANGED-capacity, check: queue records}
  - {scenario: CHANGED-capacity, check: unacked}
  - {scenario: BAD-events, check: acked}
