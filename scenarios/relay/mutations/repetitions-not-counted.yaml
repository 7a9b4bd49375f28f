mutation: repetitions-not-counted
system: relay
title: a repeated ACK leaves no trace in the account
edit:
  package: ./examples/relay
  function: ackOne
  code:
    old: counted.add(acksRepeated, 1)
    new: ""
fails:
  - {scenario: OVERTAKEN, check: counted acks_repeated}
