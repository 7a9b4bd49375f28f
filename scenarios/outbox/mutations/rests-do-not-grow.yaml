mutation: rests-do-not-grow
system: outbox
title: the backoff doesn't grow
edit:
  package: ./examples/systems/outbox
  function: Settings.delay
  code:
    old: delay *= 2
    new: ""
fails:
  - {scenario: DL4, check: backoff after 2 failures}
  - {scenario: DL1, check: backoff after 2 failures}
