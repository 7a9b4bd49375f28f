mutation: first-send-queried
system: dispatcher
title: a queryable channel is queried even before the first send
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
  - {scenario: N2, check: sms reads}
  - {scenario: C1, check: sms reads}
also: [B2, C1-drain, C2]
