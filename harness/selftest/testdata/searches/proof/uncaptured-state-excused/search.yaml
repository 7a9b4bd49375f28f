scenario: search
title: both have a ticket
system: s
faults: race
steps:
  - start: {program: web}
  - concurrently:
      - send: {to: web, post: /tickets, json: {guest: ann}, capture: {a: {json: guest}}}
      - send: {to: web, post: /tickets, json: {guest: bob}, capture: {b: {json: guest}}}
expect:
  - check:
      title: whoever has paid has a ticket
      never: select ref from calls where effect and ref in ('${captured.a}', '${captured.b}') and ref not in (select guest from tickets)
      of: calls
