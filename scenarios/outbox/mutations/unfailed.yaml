unfailed:
  - scenario: ["C*", "O*"]
    check: [accept ended, publish ended, consume ended, first ended, third ended, c1 ended, p1 ended]
    why: that a worker was killed is the harness's doing, shown by its own tests (harness/process)
  - scenario: [CC1, CC1-conflict, CC2, CP2]
    check:
      - "* that are under way"
      - inbox that both have looked into
      - the second waits for the first
      - the conflict waits for the booking
    why: they show that the overlap is there, which holds and locks of the harness make
  - scenario: [AW-queue, AW-receiver]
    check: [deliveries while it is away, inbox while it is away]
    why: nobody could have written there by then, as the harness let no connection through
  - scenario: FOLLOW
    check: ["* before M1 is written", unsent before M1 is marked]
    why: the harness holds the very statement that would change it
  - scenario: [O1, O1-kill, O2, O2-kill]
    check: [deliveries, queue after the kill, inbox, ledger]
    why: nobody could have written there by then, as no program that does was started
