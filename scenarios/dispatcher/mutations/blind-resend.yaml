mutation: blind-resend
system: dispatcher
title: the worker resends to a queryable channel instead of querying it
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
  - {scenario: SEARCH, check: sms effects}
  - {scenario: T2, check: attempts}
  - {scenario: T2, check: actions}
