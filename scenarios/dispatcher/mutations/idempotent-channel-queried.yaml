mutation: idempotent-channel-queried
system: dispatcher
title: an idempotent channel is queried, although it supports no queries
edit:
  package: ./dispatcher
  function: chooseAction
  code:
    old: |
      case mode == Idempotent:
          return Send
    new: |
      case mode == Idempotent:
          return Query
fails:
  - {scenario: T1, check: actions}
  - {scenario: P1, check: actions}
