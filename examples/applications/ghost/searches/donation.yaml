scenario: donation
title: a donation is saved once, however often its webhook is delivered
system: ghost-stripe
tags: [slow]
faults: {only: duplicate, since: booted}
horizon: 30m
steps:
  - start: {program: server}
  - mark: {as: booted}
  - submit: {job: donate}
expect:
  - check:
      fact: donations
      count: 1
  - check: {title: the staff gets one email, journal: smtp.send, count: {effects: 1}}
