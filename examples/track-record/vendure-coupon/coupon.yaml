# https://github.com/vendurehq/vendure/pull/4660: Vendure 3.6.1 fails, 3.6.3 passes.
scenario: coupon
title: two buyers who have entered a single-use coupon pay at once, and one gets the discount
system: vendure-coupon
tags: [slow]
faults: {only: transient, since: ready}
steps:
  - start: {program: server}
  - submit: {job: proceed}
  - submit: {job: proceed, n: 2}
  - mark: {as: ready}
  - concurrently:
      - submit: {job: pay}
      - submit: {job: pay, n: 2}
expect:
  - check:
      fact: discounted
      count: 1
