scenario: charge-unheard
title: "negative control: the reply to a charge is lost, and gRPC's own retry charges again"
system: grpc
steps:
  - start: {program: charge}
  - breakpoint: {worker: charge, event: payments.Charge, phase: reply}
  - sever: {worker: charge}
  - wait: {worker: charge}
expect:
  - check: {exposes: two charges for one order, journal: payments.Charge, field: ref, column: [order-7, order-7]}
