mutation: late-acceptance-ignored
system: dispatcher
title: the next claim ignores a late acceptance
edit:
  package: ./dispatcher
  function: planClaim
  code:
    old: guardLateAcceptance, guardPreference
    new: guardPreference
fails:
  - {scenario: L1, check: actions}
  - {scenario: L1, check: attempts}
