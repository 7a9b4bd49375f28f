scenario: every
title: whichever listing is an HTML page, the notes are mirrored
system: empty-listing
faults: {only: malformed-reply, every: provider}
steps:
  - start: {program: worker}
  - sql: {run: insert into syncs values (1)}
expect:
  - check: {fact: notes, column: [kickoff, review]}
