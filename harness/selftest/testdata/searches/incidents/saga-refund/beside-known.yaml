scenario: beside-known
title: a failure that is known without a fault spares the refund no fault
system: saga-refund
faults: [transient, permanent-error]
steps:
  - start: {program: saga}
  - sql: {run: insert into bookings (cents) values (4900)}
expect:
  - check: {title: the booking ends, never: "select * from bookings where status not in ('confirmed', 'failed')", of: bookings}
  - check:
      title: money is kept exactly for a confirmed booking
      never: |
        select * from bookings where (status = 'confirmed') <>
          (select count(*) from calls where call = 'stripe.pay' and effect) -
          (select count(*) from calls where call = 'stripe.refund' and effect)
      of: bookings
  - check: {title: unrelated, fact: bookings, count: 2}
