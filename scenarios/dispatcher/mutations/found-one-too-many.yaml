mutation: found-one-too-many
system: dispatcher
title: a query that found one acceptance counts two
edit:
  package: ./dispatcher
  function: observeQuery
  code:
    old: 'Found: *answer.Count'
    new: 'Found: *answer.Count + 1'
fails:
  - {scenario: T2, check: external_duplicates}
  - {scenario: P1-sms, check: external_duplicates}
