mutation: failure-not-counted
system: outbox
title: a delivery's failures are not counted, so it is never buried
edit:
  package: ./examples/systems/outbox
  function: (*queued).PutOff
  code:
    old: SET failures = failures + 1, last_error = $2,
    new: SET last_error = $2,
fails:
  - {scenario: AW-receiver, check: backoff during the outage}
  - {scenario: DL1, check: backoff after 1 failure}
