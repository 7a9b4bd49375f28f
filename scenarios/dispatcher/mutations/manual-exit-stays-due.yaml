mutation: manual-exit-stays-due
system: dispatcher
title: a manually resolved task stays in review
edit:
  package: ./dispatcher
  function: (*Dispatcher).ResolveManually
  code:
    old: needs_review = false, outcome_uncertain = false,
    new: outcome_uncertain = false,
fails:
  - {scenario: T3, check: task after the resolution needs_review}
