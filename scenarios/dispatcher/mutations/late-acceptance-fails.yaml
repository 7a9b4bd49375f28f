mutation: late-acceptance-fails
system: dispatcher
title: a late acceptance marks the task FAILED
edit:
  package: ./dispatcher
  function: guardLateAcceptance
  code:
    old: 'State: Sent'
    new: 'State: Failed'
fails:
  - {scenario: L1, check: task state}
  - {scenario: L1, check: late_acceptances_for_review}
