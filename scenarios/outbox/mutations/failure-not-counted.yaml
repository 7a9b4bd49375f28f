mutation: failure-not-counted
system: outbox
title: a delivery that failed is put off without counting it, so it is never given up
edit:
  package: ./examples/outbox
  function: (*queued).PutOff
  code:
    old: SET failures = failures + 1, last_error = $2,
    new: SET last_error = $2,
fails:
  - {scenario: AW-receiver, check: rest while it is away}
  - {scenario: DL1, check: rest after 1 failure}
