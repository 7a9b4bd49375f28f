mutation: first-send-queried
system: dispatcher
title: a channel that can be asked is asked before the first send, too
edits:
  - package: ./dispatcher
    function: chooseAction
    code:
      old: 'case !uncertain:'
      new: 'case !uncertain && mode != Queryable:'
  - package: ./dispatcher
    function: chooseAction
    code:
      old: 'case mode == Queryable:'
      new: 'case mode == Queryable && (uncertain || !absent):'
fails:
  - {scenario: N2, check: sms queries}
  - {scenario: C1, check: sms queries}
also: [B2, C1-drain, C2]
