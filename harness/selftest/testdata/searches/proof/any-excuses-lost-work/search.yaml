scenario: search
title: both get a ticket, or one is refused
system: s
faults: race
steps:
  - start: {program: web}
  - concurrently:
      - send: {to: web, post: /tickets, json: {guest: ann}}
      - send: {to: web, post: /tickets, json: {guest: bob}}
expect:
  - any:
      both:
        - {fact: tickets, count: 2}
      one is refused:
        - {title: the client is told, never: "select 1 where not exists (select * from requests where outcome = 'refused')", of: requests}
        - {fact: tickets, count: 1}
