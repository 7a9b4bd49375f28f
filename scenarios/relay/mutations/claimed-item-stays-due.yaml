mutation: claimed-item-stays-due
system: relay
title: a claimed item stays due, and is delivered again
edit:
  package: ./examples/systems/relay
  function: claimIn
  code:
    old: due_at = now() + make_interval(secs => $1::float8 / 1000)
    new: due_at = least(now(), now() + make_interval(secs => $1::float8 / 1000))
fails:
  - {scenario: LOST, check: unacked after the loss}
