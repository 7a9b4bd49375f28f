scenario: models
title: the clients of OpenAI and Anthropic accept the replies, also as streams
system: services
steps:
  - run:
      program: models
      prints:
        - chat Hello from lostreply.
        - chat stream Hello from lostreply.
        - response Hello from lostreply.
        - response stream Hello from lostreply.
        - embedding 1,0,0
        - flagged false
        - message Hello from lostreply.
        - message stream Hello from lostreply.
        - tokens 10
expect:
  - check: {journal: openai, count: {requests: 6}}
  - check: {journal: anthropic, count: {requests: 3}}
