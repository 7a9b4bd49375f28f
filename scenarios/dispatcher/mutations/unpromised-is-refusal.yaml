mutation: unpromised-is-refusal
system: dispatcher
title: a reply that the contract doesn't cover counts as a refusal
edit:
  package: ./dispatcher
  function: Contract.refusal
  code:
    old: |
      return Unpromised
    new: |
      return HTTP5xx
fails:
  - {scenario: U1, check: uncertainty after ambiguous replies}
