mutation: failed-send-not-counted
system: outbox
title: a failed send is postponed but not counted
edit:
  package: ./examples/systems/outbox
  function: (*unsent).putOff
  code:
    old: SET failures = failures + 1, last_error = $2,
    new: SET last_error = $2,
fails:
  - {scenario: DL4, check: backoff after 2 failures}
  - {scenario: DL4, check: outbox failures}
