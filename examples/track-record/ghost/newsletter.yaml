# https://github.com/TryGhost/Ghost/pull/27822: Ghost 6.46.0 fails the first check.
# https://github.com/TryGhost/Ghost/pull/30409: Ghost 6.63.0 fails the second one.
scenario: newsletter
title: whatever fails, a saved newsletter is sent once, or reported as failed
system: ghost
tags: [slow]
faults: {only: transient, since: booted}
horizon: 30m
clock: {start: 12:00} # Ghost picks a random time of the night for its cleanups, which other runs would miss
steps:
  - start: {program: server}
  - mark: {as: booted}
  - submit: {job: publish}
expect:
  - check:
      title: no newsletter stays submitting
      never: select * from emails where status = 'submitting'
      of: select * from changes where name = 'emails' and new ->> 'status' = 'submitting'
  - check:
      title: no newsletter stays pending
      never: select * from emails where status = 'pending'
      of: select * from changes where name = 'emails' and new ->> 'status' = 'pending'
  - check:
      title: a submitted newsletter was sent
      never: select * from emails where status = 'submitted' and not exists (select * from calls where effect)
      of: select * from emails where status = 'submitted'
  - check:
      journal: mailgun.mail
      count: {effects: {max: 1}}
