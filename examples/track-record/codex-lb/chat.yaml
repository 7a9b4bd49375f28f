# codex-lb meters the tokens of each API key. It buffers the stream for a key with a limit, and relays it for any other.
scenario: chat
title: a streamed answer is counted against its key's limit, and logged truthfully
system: codex-lb
tags: [slow]
# Narrowed to save time. crash.yaml has the crashes.
faults: {only: [malformed-reply, connection-reset], at: [openai, request_logs], not_at: "html-page: *", since: ready}
horizon: 2m
steps:
  - start: {program: gateway}
  - mark: {as: ready}
  - send:
      to: gateway
      post: /v1/chat/completions
      headers: {Authorization: Bearer sk-clb-limited}
      json: {model: mini, stream: true, messages: [{role: user, content: One}]}
  - send:
      to: gateway
      post: /v1/chat/completions
      headers: {Authorization: Bearer sk-clb-open}
      json: {model: mini, stream: true, messages: [{role: user, content: Two}]}
expect:
  - check:
      title: the limited key pays for its answer
      never: select used from limits where used < (select max(input_tokens + output_tokens) from calls)
      of: calls
  - check: {title: nothing stays reserved, never: "select * from reservations where status in ('reserved', 'settling')", of: reservations}
  - check:
      title: the limit matches the log
      never: select used, (select total(tokens) from logs where api_key = 'limited') as logged from limits where used <> logged
      of: limits
  - check:
      title: each whole answer is logged with its tokens
      never: >
        select count(*) as delivered, (select count(*) from logs where tokens > 0) as logged
        from attempts where complete and reply like '%[DONE]%' having delivered > logged
      of: attempts
  - check: {title: no half answer is logged as a success, never: "select * from logs where status = 'success' and tokens = 0", of: logs}
