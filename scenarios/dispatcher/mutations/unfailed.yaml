unfailed:
  - scenario: [D2, P1, P1-sms, P3, Q1]
    check: [w1 ended, w2 ended, w-p1-a ended]
    why: lostreply kills the worker, and its own tests cover that (harness/internal/sandbox/process)
  - scenario: [C1, C1-drain, N1, NC1, T3-concurrent]
    check:
      - "* in progress"
      - claims between read and write
      - task after both reads *
      - the second claim made no query
    why: they confirm the overlap that the scenario forces with a lock or a schedule
  - scenario: [L1, P1, P1-sms, P2]
    check: [accepted before the *, in flight *]
    why: the breakpoint's phase decides whether the held call has been accepted
  - scenario: P2
    check: task during its holder's call state
    why: it repeats the check of the task at the stop, which a mutation does fail
  - scenario: B1-off
    check: preference *
    why: it depends only on the scenario's SQL and a trigger in schema.sql, not on Go code
  - scenario: [C1-drain, T1, U1]
    check: external_duplicates
    why: the worker sees at most one acceptance here; T2 and P1-sms cover a second
  - scenario: "SEARCH-*"
    check: [due, push effects, sms effects, "SENT, or parked for review", "sent only once, except after a pause"]
    why: a full search takes half a minute for each mutation, and scenarios with one fault show the same failures
