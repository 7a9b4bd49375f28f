# https://github.com/pretix/pretix/pull/6067: pretix 2026.4.0 fails, 2026.5.0 passes.
scenario: voucher
title: two customers order with a single-use voucher at once, and one redeems it
system: pretix
tags: [slow]
faults: {only: transient, since: booted}
steps:
  - start: {program: web}
  - mark: {as: booted}
  - concurrently:
      - submit: {job: order}
      - submit: {job: order, n: 2}
expect:
  - check: {fact: redemptions, count: 1}
  - check: # A crash may leave one locked.
      title: after a race, no idempotency key stays locked
      never: select * from idempotency_keys where locked and not exists (select * from fault where kind <> 'race')
      of: idempotency_keys
