mutation: limit-not-judged
system: relay
title: health does not hold the unacked items of a tenant against its limit
edit:
  package: ./examples/relay
  function: Judge
  code:
    old: 'unacked > contract.UnackedLimit'
    new: 'unacked > contract.UnackedLimit && unacked < 0'
fails:
  - {scenario: CHANGED-limit, check: health ended}
