mutation: expired-lease-not-recorded
system: dispatcher
title: an attempt whose lease expired gets no outcome
edit:
  package: ./dispatcher
  function: (*Dispatcher).claimIn
  code:
    old: if due.LeaseExpired {
    new: if due.LeaseExpired && due.Expired {
fails:
  - {scenario: P1, check: attempts}
  - {scenario: D2, check: attempts_without_outcome}
