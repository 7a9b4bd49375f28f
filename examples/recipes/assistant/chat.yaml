scenario: chat
title: whatever fails, the answer is whole, its tokens are paid, and its email is sent once
system: assistant
faults: transient
steps:
  - start: {program: web}
  - send: {to: web, post: /chats, json: {id: c1, question: Accept the offer}}
expect:
  - check: {title: the saved answer, fact: chats, column: [I have accepted the offer for you.]}
  - check: {journal: resend, count: {effects: 1}}
  - check:
      title: the client gets the end of the answer
      never: select 1 where not exists (select * from attempts where reply like '%[DONE]%')
      of: attempts
  - check:
      title: each token is paid
      never: select sum(input_tokens + output_tokens) as used, (select total(credits) from bills) as paid from calls having used > paid
      of: calls
  - check: {title: nothing stays reserved, never: "select * from bills where status is not 'settled'", of: bills}
  - check: {title: the balance matches the bills, never: "select * from users where credits is not 10000 - (select sum(credits) from bills)", of: users}
