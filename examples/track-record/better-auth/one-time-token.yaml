# https://github.com/better-auth/better-auth/pull/9993: Better Auth 1.6.16 fails, 1.6.17 passes.
scenario: one-time-token
title: two browsers redeem a one-time token at once, and only one gets the session
system: better-auth
faults: race
steps:
  - start: {program: server}
  - concurrently:
      - send: {to: server, post: /api/auth/one-time-token/verify, json: {token: token-1}, status: [200, 400]}
      - send: {to: server, post: /api/auth/one-time-token/verify, json: {token: token-1}, status: [200, 400]}
expect:
  - check:
      title: exactly one gets the session
      never: select count(*) as sessions from requests where status = 200 having count(*) <> 1
      of: select * from requests where status = 200
