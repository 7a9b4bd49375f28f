scenario: tools
title: the clients of OpenAI and Anthropic accept the call of a tool, and then the answer, also as streams
system: services
matrix: {language: [node, python]}
services:
  openai.chat: [{answer: {tools: [{name: weather, arguments: {city: Paris}}], text: Take an umbrella.}}]
  openai.chat_stream: [{answer: {tools: [{name: weather, arguments: {city: Paris}}], text: Take an umbrella.}}]
  openai.response: [{answer: {tools: [{name: weather, arguments: {city: Paris}}], text: Take an umbrella.}}]
  openai.response_stream: [{answer: {tools: [{name: weather, arguments: {city: Paris}}], text: Take an umbrella.}}]
  anthropic.message: [{answer: {tools: [{name: weather, arguments: {city: Paris}}], text: Take an umbrella.}}]
  anthropic.message_stream: [{answer: {tools: [{name: weather, arguments: {city: Paris}}], text: Take an umbrella.}}]
steps:
  - run:
      program: tools-${matrix.language}
      prints:
        - chat weather Paris Take an umbrella.
        - chat stream weather Paris Take an umbrella.
        - response weather Paris Take an umbrella.
        - response stream weather Paris Take an umbrella.
        - message weather Paris Take an umbrella.
        - message stream weather Paris Take an umbrella.
expect:
  - check: {journal: openai, count: {requests: 8}}
  - check: {journal: anthropic, count: {requests: 4}}
  - check: {title: each call has its tokens, never: "select * from calls where input_tokens + output_tokens is not 15", of: calls}
