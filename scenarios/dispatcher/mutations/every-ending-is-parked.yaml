mutation: every-ending-is-parked
system: dispatcher
title: a task is parked even if it was certainly never accepted
edit:
  package: ./dispatcher
  function: endWithoutCall
  code:
    old: 'if uncertain {'
    new: 'if uncertain || certain != Unknown {'
fails:
  - {scenario: B1-off, check: for_review}
  - {scenario: B1-expired, check: for_review}
