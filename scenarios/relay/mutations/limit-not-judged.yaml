mutation: limit-not-judged
system: relay
title: health doesn't check the limit on unacked items
edit:
  package: ./examples/systems/relay
  function: Judge
  code:
    old: 'unacked > contract.UnackedLimit'
    new: 'unacked > contract.UnackedLimit && unacked < 0'
fails:
  - {scenario: CHANGED-limit, check: health ended}
