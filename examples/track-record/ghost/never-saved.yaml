# Ghost commits the post before it saves the newsletter. This scenario passes as long as that gap is left.
scenario: never-saved
title: Ghost 6.64.0 is killed after it has published a post, and the newsletter is never sent
system: ghost
tags: [slow]
steps:
  - start: {program: server}
  - mark: {as: booted}
  - submit: {job: publish}
  - inject:
      kind: killed
      steps:
        - breakpoint: {worker: server, event: commit, phase: reply, since: booted}
        - kill: {worker: server}
  - settle: {worker: server, horizon: 30m}
expect:
  - check: {title: the client is told that it has worked, never: "select * from requests where outcome <> 'acknowledged'", of: requests}
  - check: {fact: emails, count: 0, of: published}
  - check: {journal: mailgun.mail, count: {effects: 0}}
