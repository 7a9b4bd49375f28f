mutation: repetitions-not-counted
system: relay
title: repeated ACKs are not counted
edit:
  package: ./examples/systems/relay
  function: ackOne
  code:
    old: counted.add(acksRepeated, 1)
    new: ""
fails:
  - {scenario: OVERTAKEN, check: counted acks_repeated}
