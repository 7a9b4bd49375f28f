scenario: overlap
title: two refreshes at once don't log the client out
system: token-rotation
faults: race
steps:
  - start: {program: web}
  - send: {to: web, post: /login, capture: {first: {json: token}}}
  - concurrently:
      - send: {to: web, post: /refresh, json: {token: "${captured.first}"}}
      - send: {to: web, post: /refresh, json: {token: "${captured.first}"}}
expect:
  - check:
      title: no refresh is refused
      never: select path, status from requests where path = '/refresh' and outcome = 'refused'
      of: select * from requests where path = '/refresh'
