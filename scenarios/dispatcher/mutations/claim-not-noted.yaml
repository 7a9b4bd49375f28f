mutation: claim-not-noted
system: dispatcher
title: a claimed task keeps its state, so nobody looks for it when its holder is lost
edit:
  package: ./dispatcher
  function: (*Dispatcher).holdClaim
  code:
    old: state = 'SENDING',
    new: state = state,
fails:
  - {scenario: D2, check: task that nobody knows to be claimed state}
  - {scenario: P1, check: task after the kill state}
also: [S1]
