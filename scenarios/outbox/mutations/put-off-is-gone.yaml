mutation: put-off-is-gone
system: outbox
title: a postponed delivery is dropped without a dead letter
edit:
  package: ./examples/systems/outbox
  function: (*queued).PutOff
  code:
    old: SET failures = failures + 1, last_error = $2,
    new: SET failures = failures + 1, last_error = $2, buried_at = now(),
fails:
  - {scenario: AW-receiver, check: deliveries_unaccounted_for}
  - {scenario: AW-receiver, check: ledger}
