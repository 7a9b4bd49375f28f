# OpenAI, https://platform.openai.com/docs/api-reference. Its models always say the same, unless a call's answer has a text
# or tools.
name: OpenAI
host: api.openai.com
calls:
  chat_stream: {post: /v1/chat/completions, with: {stream: true}, id: chatcmpl-, does: generate}
  chat: {post: /v1/chat/completions, id: chatcmpl-, does: generate}
  response_stream: {post: /v1/responses, with: {stream: true}, id: resp_, does: generate}
  response: {post: /v1/responses, id: resp_, does: generate}
  # The official clients ask for base64, and decode it. Both forms are the same three numbers.
  embedding_base64:
    post: /v1/embeddings
    with: {encoding_format: base64}
    does: generate
    answer:
      body:
        object: list
        data: [{object: embedding, index: 0, embedding: AACAPwAAAAAAAAAA}]
        usage: {prompt_tokens: 10, total_tokens: 10}
  embedding:
    post: /v1/embeddings
    does: generate
    answer:
      body:
        object: list
        data: [{object: embedding, index: 0, embedding: [1, 0, 0]}]
        usage: {prompt_tokens: 10, total_tokens: 10}
  moderation:
    post: /v1/moderations
    id: modr-
    does: read
    answer: {body: {results: [{flagged: false, categories: {}, category_scores: {}}]}}
