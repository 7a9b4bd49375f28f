mutation: claim-waits
system: relay
title: a claim waits for a locked item instead of skipping it
edit:
  package: ./examples/systems/relay
  function: claimIn
  code:
    old: LIMIT 1 FOR UPDATE SKIP LOCKED
    new: LIMIT 1 FOR UPDATE
fails:
  - {scenario: CLAIM-two, check: acked during another claim}
