scenario: gift
title: if Ghost is killed while it saves a gift, the buyer still gets the gift's link
system: ghost-stripe
tags: [slow]
faults: {only: crash, since: booted, at: gifts}
horizon: 30m
steps:
  - start: {program: server}
  - mark: {as: booted}
  - submit: {job: gift}
expect:
  - check:
      title: the buyer of a gift gets an email
      never: |
        select status from gifts
        where status = 'purchased' and not exists (select * from calls where call = 'smtp.send' and ref like 'reader-%')
      of: select * from gifts where status = 'purchased'
  - check:
      title: no email is repeated needlessly
      never: select count(*) as made from calls where call = 'smtp.send' and effect having made > 2 + (select total(repeats) from fault)
      of: calls
