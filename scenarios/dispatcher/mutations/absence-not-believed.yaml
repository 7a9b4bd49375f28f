mutation: absence-not-believed
system: dispatcher
title: a query's "not found" never leads to another send
edit:
  package: ./dispatcher
  function: chooseAction
  code:
    old: |
      case mode == Queryable && absent:
          return Send
    new: ""
fails:
  - {scenario: D2, check: actions}
  - {scenario: S1, check: attempts}
