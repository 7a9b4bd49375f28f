scenario: declared
title: the letter is sent, and repeated only if a fault forces that
system: blmove
faults: transient
steps:
  - start: {program: leased}
  - submit: {job: letter}
expect:
  - check: {journal: mail, count: {effects: {min: 1}}}
  - check: # as init drafts it
      title: no needless duplicate
      never: select count(*) as made from calls where effect having made > 1 + (select total(repeats) from fault)
      of: calls
