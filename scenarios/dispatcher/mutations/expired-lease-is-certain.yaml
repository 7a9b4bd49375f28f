mutation: expired-lease-is-certain
system: dispatcher
title: an attempt whose lease expired counts as not sent
edit:
  package: ./dispatcher
  function: uncertain
  code:
    old: due.OutcomeUncertain || due.LeaseExpired
    new: due.OutcomeUncertain
fails:
  - {scenario: P1-sms, check: sms effects}
  - {scenario: D2, check: actions}
