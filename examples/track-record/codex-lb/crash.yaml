scenario: crash
title: after a crash, a key's limit matches its usage log
system: codex-lb
tags: [slow]
faults: {only: crash, at: [api_key_limits], since: ready}
horizon: 8h # a stale reservation is released after 6 to 7 hours
steps:
  - start: {program: gateway}
  - mark: {as: ready}
  - send:
      to: gateway
      post: /v1/chat/completions
      headers: {Authorization: Bearer sk-clb-limited}
      json: {model: mini, stream: true, messages: [{role: user, content: One}]}
expect:
  - check: {title: the answer is logged, fact: logs, count: {min: 1}}
  - check:
      title: the limit matches the log
      never: select used, (select total(tokens) from logs) as logged from limits where used <> logged
      of: limits
