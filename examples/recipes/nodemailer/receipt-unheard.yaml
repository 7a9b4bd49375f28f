scenario: receipt-unheard
title: "negative control: the reply to a mail is lost, and the customer gets two receipts for one order"
system: nodemailer
steps:
  - start: {program: receipt}
  - breakpoint: {worker: receipt, event: smtp.send, phase: reply}
  - sever: {worker: receipt}
  - wait: {worker: receipt}
expect:
  - check: {exposes: two receipts for one order, journal: smtp.send, field: ref, column: [ann@example.com, ann@example.com]}
