scenario: email
title: an order's confirmation is sent after a temporary error of the mail server
system: pretix-orders
tags: [slow]
faults: {only: service-error, at: smtp.send}
horizon: 2h
steps:
  - start: {program: web}
  - start: {program: worker}
  - submit: {job: mailed-order}
expect:
  - check:
      journal: smtp.send
      count: {effects: {min: 1}}
