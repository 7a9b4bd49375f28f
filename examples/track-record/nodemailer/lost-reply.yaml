# https://github.com/nodemailer/nodemailer/issues/1105: Nodemailer 6.3.0 fails, 6.3.1 passes.
scenario: lost-reply
title: a receipt whose reply is lost is not sent again
system: nodemailer
tags: [lost-reply]
steps:
  - start: {program: receipt}
  - breakpoint: {worker: receipt, event: smtp.send, phase: reply}
  - sever: {worker: receipt}
expect: [check: {journal: smtp.send, field: ref, column: [ann@example.com]}]
