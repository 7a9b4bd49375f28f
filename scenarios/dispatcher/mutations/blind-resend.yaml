mutation: blind-resend
system: dispatcher
title: a queryable channel that may have accepted is not asked, it is sent to again
edit:
  package: ./dispatcher
  function: chooseAction
  code:
    old: |
      case mode == Queryable:
          return Query
    new: |
      case mode == Queryable:
          return Send
fails:
  - {scenario: T2, check: attempts}
  - {scenario: T2, check: actions}
