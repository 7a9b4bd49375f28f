scenario: never-saved
title: if Ghost is killed while it publishes a post, the newsletter is still sent
system: ghost
tags: [slow]
faults: {only: crash, since: booted, at: commit of posts}
horizon: 30m
steps:
  - start: {program: server}
  - mark: {as: booted}
  - submit: {job: publish}
expect:
  - check: {fact: published, count: 1}
  - check:
      journal: mailgun.mail
      count: {effects: 1}
