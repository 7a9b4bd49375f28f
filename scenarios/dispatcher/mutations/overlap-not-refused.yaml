mutation: overlap-not-refused
system: dispatcher
title: a lease shorter than a call is accepted without --allow-overlap
edit:
  package: ./dispatcher
  function: Settings.validate
  code:
    old: 's.Lease < s.longest() && !s.AllowOverlap'
    new: 's.Lease < s.longest() && s.AllowOverlap && s.Lease <= 0'
fails:
  - {scenario: W1, check: work ended}
  - {scenario: W1, check: states}
