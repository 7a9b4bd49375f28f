# https://github.com/better-auth/better-auth/pull/9993: Better Auth 1.6.16 fails, 1.6.17 passes.
scenario: one-time-token
title: two browsers redeem a one-time token at once, and only one gets the session
system: better-auth
faults: transient
steps:
  - start: {program: server}
  - concurrently:
      - send: {to: server, post: /api/auth/one-time-token/verify, json: {token: token-1}, session: a, status: [200, 400]}
      - send: {to: server, post: /api/auth/one-time-token/verify, json: {token: token-1}, session: b, status: [200, 400]}
expect:
  - check:
      title: at most one gets the session
      never: select count(*) as sessions from attempts where status = 200 having count(*) > 1
      of: select * from attempts where status = 200
  - check: # After an error or a lost response, the token may be used up.
      title: they are not both refused at once
      never: select count(*) as refusals from attempts having min(status is 400)
      of: select * from attempts where status = 400
  - check:
      title: a redeemed token is deleted
      never: select count(*) as deleted from changes where name = 'verification' and action = 'delete' having deleted = 0
      of: select * from attempts where status = 200
