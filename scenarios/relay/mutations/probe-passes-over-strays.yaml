mutation: probe-passes-over-strays
system: relay
title: the probe ignores ACKs for unknown items
edit:
  package: ./examples/systems/relay/cmd/probe
  function: (*seen).compareSink
  code:
    old: |
      s.must("sink_acks_of_unknown_items", notIn(said, known))
    new: |
      s.add("sink_acks_of_unknown_items", notIn(said, known))
fails:
  - {scenario: STRAY, check: probe prints}
