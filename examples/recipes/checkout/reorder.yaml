scenario: reorder
title: a saved card is charged once for a reorder, and a declined one gets no goods
system: checkout
faults: [transient, declined-payment]
steps:
  - start: {program: web}
  - send: {to: web, post: /reorder, form: {ref: r1}}
expect:
  - check:
      title: saved exactly if charged
      never: |
        select (select count(*) from reorders) as saved, count(*) as charged
        from calls where call = 'stripe.pay' and effect having saved <> charged
      of: reorders
  - check:
      title: an acknowledged reorder is saved
      never: |
        select path from requests
        where path = '/reorder' and outcome = 'acknowledged' and not exists (select * from reorders)
      of: select * from requests where path = '/reorder' and outcome = 'acknowledged'
