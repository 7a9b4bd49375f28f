mutation: claimed-is-caught
system: relay
title: an item is marked acked when it is claimed, before it is sent
edit:
  package: ./examples/systems/relay
  function: claimIn
  code:
    old: 'due_at = now() + make_interval(secs => $1::float8 / 1000)'
    new: |
      acked_as = nextval('ledger'), due_at = CASE WHEN $1::float8 < 0 THEN due_at END
fails:
  - {scenario: R7, check: unacked after the kill}
  - {scenario: R4, check: unacked when the first ACK is withheld}
