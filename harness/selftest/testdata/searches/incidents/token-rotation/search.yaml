scenario: search
title: a client that keeps refreshing stays logged in
system: token-rotation
faults: transient
steps:
  - start: {program: web}
  - send: {to: web, post: /login, capture: {first: {json: token}}}
  - advance: {by: 1h, pause: true}
  - send: {to: web, post: /refresh, json: {token: "${captured.first}"}, capture: {second: {json: token}}}
  - advance: {by: 1h, pause: true}
  - send: {to: web, post: /refresh, json: {token: "${captured.second}"}}
expect:
  - check:
      title: no refresh is refused
      never: select path, status from requests where path = '/refresh' and outcome = 'refused'
      of: select * from requests where path = '/refresh'
