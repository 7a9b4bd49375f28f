scenario: leaves
title: each answer that a client has begun to receive is billed
system: streamed-reply
faults: client-disconnect
horizon: 5m
steps:
  - start: {program: web}
  - submit: {job: chat}
  - send: {to: web, post: /chat}
expect:
  - check: {title: both clients retry, never: "select * from requests where outcome is not 'acknowledged'", of: requests}
  - check: {title: a retry is no further request, never: "select count(*) as made from requests having made <> 2", of: requests}
  - check:
      title: each begun answer is billed
      never: select * from users where answers < (select count(*) from attempts where reply like '%Hello%')
      of: select * from attempts where not complete and reply like '%Hello%' and reply not like '%[DONE]%'
