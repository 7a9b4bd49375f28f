mutation: late-acceptance-ignored
system: dispatcher
title: an acceptance that was reported late is not looked at by the next claim
edit:
  package: ./dispatcher
  function: planClaim
  code:
    old: guardLateAcceptance, guardPreference
    new: guardPreference
fails:
  - {scenario: L1, check: actions}
  - {scenario: L1, check: attempts}
