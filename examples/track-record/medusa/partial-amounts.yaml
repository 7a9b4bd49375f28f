# https://github.com/medusajs/medusa/pull/16097: Medusa 2.17.2 fails, 2.18.0 passes.
scenario: partial-amounts
title: concurrent captures or refunds never exceed their payment
system: medusa
tags: [slow]
faults: {only: transient, since: booted}
steps:
  - start: {program: server}
  - mark: {as: booted}
  - concurrently:
      - send: {to: server, post: /authorized-1/capture, json: {amount: 60}, status: [200, 400]}
      - send: {to: server, post: /authorized-1/capture, json: {amount: 70}, status: [200, 400]}
  - concurrently:
      - send: {to: server, post: /captured-1/refund, json: {amount: 60}, status: [200, 400]}
      - send: {to: server, post: /captured-1/refund, json: {amount: 70}, status: [200, 400]}
expect:
  - check:
      title: one of the captures is saved
      never: select * from payments where name = 'authorized-1' and captured not in (60, 70)
      of: select * from payments where name = 'authorized-1'
  - check:
      title: one of the refunds is saved
      never: select * from payments where name = 'captured-1' and refunded not in (60, 70)
      of: select * from payments where name = 'captured-1'
  - check: # After a crash or an error, it may lag behind: see FOUND.md.
      title: after a race, the collection has the refunded amount
      never: select * from payments where collection_refunded <> refunded and not exists (select * from fault where kind <> 'race')
      of: payments
