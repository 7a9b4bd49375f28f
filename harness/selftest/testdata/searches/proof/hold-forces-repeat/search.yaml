scenario: search
title: the checks that init drafts
system: s
faults: transient
steps:
  - sql: {run: insert into jobs default values}
  - start: {program: worker}
expect:
  - check: {journal: mail.send, count: {effects: {min: 1}}}
  - check:
      title: mail.send has no needless duplicate
      of: calls
      never: select count(*) as made from calls where call = 'mail.send' and effect having made > 1 + (select total(repeats) from fault)
