# https://github.com/TryGhost/Ghost/pull/27822: Ghost 6.46.0 fails, 6.50.0 passes.
scenario: interrupted-newsletter
title: wherever Ghost is killed, a newsletter that it has begun to send does not stay in progress
system: ghost
tags: [slow]
faults: {only: killed, since: booted}
horizon: 30m
steps:
  - start: {program: server}
  - mark: {as: booted}
  - submit: {job: publish}
expect:
  - check:
      title: no newsletter stays submitting
      never: select * from emails where status = 'submitting'
      of: select * from changes where name = 'emails' and new ->> 'status' = 'submitting'
  - check: {journal: mailgun.mail, count: {effects: {max: 1}}}
