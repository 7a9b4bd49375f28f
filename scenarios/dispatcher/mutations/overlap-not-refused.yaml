mutation: overlap-not-refused
system: dispatcher
title: a lease that a call outlasts is worked by without having been asked for
edit:
  package: ./dispatcher
  function: Settings.validate
  code:
    old: 's.Lease < s.longest() && !s.AllowOverlap'
    new: 's.Lease < s.longest() && s.AllowOverlap && s.Lease <= 0'
fails:
  - {scenario: W1, check: work ended}
  - {scenario: W1, check: states}
