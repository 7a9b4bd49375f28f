mutation: holder-not-noted
system: dispatcher
title: a claim doesn't record the lease owner
edit:
  package: ./dispatcher
  function: (*Dispatcher).holdClaim
  code:
    old: lease_owner = $3,
    new: lease_owner = nullif($3::text, $3::text),
fails:
  - {scenario: P1, check: task after the kill lease_owner}
  - {scenario: S1, check: task at the stop lease_owner}
also: [D2, P2]
