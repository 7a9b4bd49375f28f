scenario: buy
title: a buyer in a browser is charged once, even if a service crashes during the charge
system: orders
faults: {only: crash, at: [billing]} # each run starts a browser
steps:
  - start: {program: billing}
  - start: {program: shop}
  - submit: {job: buy}
expect:
  # A browser test that fails is run again, and then places a second order.
  - check: {title: each order is paid, never: select * from bought where status <> 'paid', of: bought}
  - check:
      title: one charge for each order
      never: |
        select (select count(*) from bought) as orders, count(*) as charges
        from calls where call = 'stripe.pay' and effect having charges <> orders
      of: bought
