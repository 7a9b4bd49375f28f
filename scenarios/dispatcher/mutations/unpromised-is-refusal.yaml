mutation: unpromised-is-refusal
system: dispatcher
title: an answer about which nothing is promised counts as a refusal
edit:
  package: ./dispatcher
  function: Contract.refusal
  code:
    old: |
      return Unpromised
    new: |
      return HTTP5xx
fails:
  - {scenario: U1, check: doubts after answers without a promise}
