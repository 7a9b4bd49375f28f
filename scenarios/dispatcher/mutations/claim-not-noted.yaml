mutation: claim-not-noted
system: dispatcher
title: a claim doesn't set SENDING, so the task is never recovered if its worker dies
edit:
  package: ./dispatcher
  function: (*Dispatcher).holdClaim
  code:
    old: state = 'SENDING',
    new: state = state,
fails:
  - {scenario: D2, check: task after the unconfirmed claim state}
  - {scenario: P1, check: task after the kill state}
also: [S1]
