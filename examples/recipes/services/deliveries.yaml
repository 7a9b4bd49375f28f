scenario: deliveries
title: a sent message can be looked up, and its delivery is reported by an authentic webhook
system: services
steps:
  - run:
      program: deliveries
      prints:
        - resend replays true
        - resend refuses invalid_idempotent_request
        - resend reads delivered
        - resend lists ann@example.com
        - resend batch 1
        - postmark lists 1 0
        - postmark reads Sent
        - postmark batch OK
        - twilio lists ["4711"]
        - twilio filters [] []
        - twilio reads delivered true
        - resend webhook email.sent ann@example.com true
        - resend webhook email.delivered ann@example.com true
        - postmark webhook Delivery ann@example.com true
        - mailgun webhook delivered ann@example.com true
        - twilio webhook sent +15550001 true
        - twilio webhook delivered +15550001 true
expect:
  - check: {journal: resend.mail, count: {requests: 3, effects: 1}}
  - check: {journal: mailgun, count: {effects: 1}}
