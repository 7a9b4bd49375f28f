mutation: idempotent-channel-queried
system: dispatcher
title: a channel that knows a repeated key is asked, though it answers no queries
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
