mutation: ending-doubted
system: dispatcher
title: a claim that makes no call inverts outcome_uncertain and needs_review
edit:
  package: ./dispatcher
  function: (*Dispatcher).endClaim
  code:
    old: outcome_uncertain = $3, needs_review = $3
    new: outcome_uncertain = NOT $3, needs_review = NOT $3
fails:
  - {scenario: B1-off, check: task needs_review}
  - {scenario: B2, check: task needs_review}
also: [B1-both]
