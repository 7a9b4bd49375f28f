# https://github.com/TryGhost/Ghost/pull/30409: Ghost 6.63.0 fails, 6.64.0 passes.
scenario: saved-newsletter
title: wherever Ghost is killed, a saved newsletter is sent once, or reported as failed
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
      title: a saved newsletter is sent or reported as failed
      never: |
        select * from emails
        where status <> 'failed' and (status <> 'submitted' or not exists (select * from calls where effect))
      of: emails
  - check: {journal: mailgun.mail, count: {effects: {max: 1}}}
