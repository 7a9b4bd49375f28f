mutation: manual-exit-keeps-the-doubt
system: dispatcher
title: a manually resolved task stays uncertain and in review
edit:
  package: ./dispatcher
  function: (*Dispatcher).ResolveManually
  code:
    old: needs_review = false, outcome_uncertain = false,
    new: ""
fails:
  - {scenario: T3, check: task after the resolution needs_review}
  - {scenario: T3-concurrent, check: task needs_review}
