scenario: messages
title: each service accepts its SDK's message; a second push with the same topic replaces the first
system: services
services:
  webpush.push: [{ref: gone, accept: false, answer: {status: 410}}]
steps:
  - run:
      program: messages
      prints:
        - twilio SM1 queued +15550001
        - sendgrid 202 sendgrid-msg-0001
        - slack true 1700000000.000001
        - webhook ok
        - webpush ann 201
        - webpush bob 201
        - webpush gone 410
        - oauth Bearer
expect:
  - check: {journal: twilio, count: {effects: 1}}
  - check: {journal: sendgrid, count: {effects: 1}}
  - check: {journal: webpush, count: {requests: 4, acceptances: 3, effects: 2}}
