scenario: audit
title: the final state is read by a request, which a timeout does not excuse
system: lock-wait-failure-is-dropped
faults: race
steps:
  - start: {program: web}
  - concurrently:
      - send: {to: web, post: /tickets, json: {guest: ann}}
      - send: {to: web, post: /tickets, json: {guest: bob}}
  - send: {to: web, post: /audit, json: {}}
expect:
  - check:
      title: whoever has paid has a ticket
      never: select reply from requests where path = '/audit' and reply ->> 'unissued' <> '[]'
      of: requests
