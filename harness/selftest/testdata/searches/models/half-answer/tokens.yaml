scenario: tokens
title: a check of tokens that the reply does not report proves nothing
system: half-answer
steps:
  - start: {program: worker}
  - sql: {run: "insert into chats (question) values ('Hi')"}
expect:
  - check: {title: cheap, never: "select * from calls where output_tokens > 100", of: calls}
