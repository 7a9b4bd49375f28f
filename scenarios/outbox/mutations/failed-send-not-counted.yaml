mutation: failed-send-not-counted
system: outbox
title: a message that could not be sent rests, and nobody counts how often it failed
edit:
  package: ./examples/outbox
  function: (*unsent).putOff
  code:
    old: SET failures = failures + 1, last_error = $2,
    new: SET last_error = $2,
fails:
  - {scenario: DL4, check: rest after 2 failures}
  - {scenario: DL4, check: outbox failures}
