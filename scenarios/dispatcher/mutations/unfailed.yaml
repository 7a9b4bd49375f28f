unfailed:
  - scenario: [D2, P1, P1-sms, P3, Q1]
    check: [w1 ended, w2 ended, w-p1-a ended]
    why: that a worker was killed is the harness's doing, shown by its own tests (harness/process)
  - scenario: [C1, C1-drain, N1, NC1, T3-concurrent]
    check:
      - "* that are under way"
      - claims that have read and want to write
      - what both have read *
      - the second claim knew of no doubt
    why: they show that the overlap is there, which a lock or a schedule of the harness makes
  - scenario: [L1, P1, P1-sms, P2]
    check: [accepted before the *, on its way *]
    why: that a held call was accepted by then, or had not arrived, is the phase at which the harness holds it
  - scenario: P2
    check: task while its holder is in the call state
    why: the same as its task at the stop, which is seen failing
  - scenario: B1-off
    check: preference *
    why: the scenario's own change, and the trigger of schema.sql, which is no Go source
  - scenario: [C1-drain, T1, U1]
    check: external_duplicates
    why: one acceptance at most is heard of here; that a second shows is seen in T2 and P1-sms
