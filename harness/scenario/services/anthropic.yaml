# Anthropic, https://docs.anthropic.com/en/api/messages. Its models always say the same, unless a call's answer has a text
# or tools.
host: api.anthropic.com
calls:
  message_stream: {post: /v1/messages, with: {stream: true}, id: msg_, does: generate}
  message: {post: /v1/messages, id: msg_, does: generate}
  count_tokens: {post: /v1/messages/count_tokens, does: read, answer: {body: {input_tokens: 10}}}
