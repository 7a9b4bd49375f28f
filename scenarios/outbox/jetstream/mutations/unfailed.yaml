unfailed:
  - scenario: [JS2, JS3, JS4, JS4-before]
    check: [publish ended, consume ended]
    why: that a worker was killed is the harness's doing, shown by its own tests (harness/process)
  - scenario: JS9
    check: [inbox, ledger]
    why: nobody could have booked by then, as no consumer was started
  - scenario: JS10
    check: bookings by the second consumer
    why: JS4 is the same with a kill from outside, and there it is seen failing
  - scenario: [JC2, JC3, JC4]
    check: [publish ended, n1 ended]
    why: that a worker was killed is the harness's doing, shown by its own tests (harness/process)
  - scenario: JC2
    check: [the next leader's answer ack_pending, the next leader's answer dead]
    why: nobody could have taken or buried it by then, as no consumer was started
