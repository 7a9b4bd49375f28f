scenario: buy
title: a buyer in a browser is charged once, even if a service crashes during the charge
system: orders
faults: {only: killed, at: [billing]} # each run starts a browser
steps:
  - start: {program: billing}
  - start: {program: shop}
  - submit: {job: buy}
expect:
  - check: {fact: bought, column: [paid]}
  - check: {journal: stripe.pay, count: {effects: 1}}
