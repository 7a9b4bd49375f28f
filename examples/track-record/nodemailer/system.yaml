system: nodemailer
title: Nodemailer, which sends mail from Node.js
needs: {commands: [node]}
install: {npm: {nodemailer: 6.3.1}}
services: {smtp: {}}
programs: {receipt: {command: [node, receipt.js]}}
variants:
  nodemailer-6.3.0:
    install: {npm: {nodemailer: 6.3.0}}
    fails: [{scenario: lost-reply, check: smtp.send ref}]
