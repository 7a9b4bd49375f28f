mutation: put-off-is-gone
system: outbox
title: a delivery that is put off is out of the way for good, and no dead letter either
edit:
  package: ./examples/outbox
  function: (*queued).PutOff
  code:
    old: SET failures = failures + 1, last_error = $2,
    new: SET failures = failures + 1, last_error = $2, buried_at = now(),
fails:
  - {scenario: AW-receiver, check: deliveries_unaccounted_for}
  - {scenario: AW-receiver, check: ledger}
