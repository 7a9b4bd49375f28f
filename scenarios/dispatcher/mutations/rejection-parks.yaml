mutation: rejection-parks
system: dispatcher
title: a permanent refusal parks the task even if no attempt can have been accepted
edit:
  package: ./dispatcher
  function: judgeRejection
  code:
    old: 'if s.Uncertain {'
    new: 'if s.Uncertain || s.Mode != Neither {'
fails:
  - {scenario: F1-400, check: for_review}
  - {scenario: F1-400, check: task needs_review}
  - {scenario: F1-400, check: task outcome_uncertain}
