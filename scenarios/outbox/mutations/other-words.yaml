mutation: other-words
system: outbox
title: the commands print in the wrong format
edits:
  - package: ./examples/systems/outbox
    function: Settings.say
    code:
      old: |
        fmt.Fprintf(s.Output, format+"\n", arguments...)
      new: |
        fmt.Fprintf(s.Output, strings.ToLower(format)+"\n", arguments...)
  - package: ./examples/systems/outbox/cmd/outbox
    function: accept
    code:
      old: |
        "ACCEPTED contract=%s amount=%s msg=%s created=%t\n"
      new: |
        "accepted %s of %s as %s: %t\n"
  - package: ./examples/systems/outbox/cmd/outbox
    function: verify
    code:
      old: |
        "SENDER contracts=%d unsent=%d sent=%d\n"
      new: |
        "sender %d, %d, %d\n"
  - package: ./examples/systems/outbox/cmd/outbox
    function: verify
    code:
      old: |
        "QUEUE deliveries=%d acked=%d unacked=%d dead=%d redriven=%d conflicts=%d\n"
      new: |
        "queue %d, %d, %d, %d, %d, %d\n"
  - package: ./examples/systems/outbox/cmd/outbox
    function: verify
    code:
      old: |
        "RECEIVER inbox=%d ledger=%s\n"
      new: |
        "receiver %d, %s\n"
  - package: ./examples/systems/outbox/cmd/outbox
    function: verify
    code:
      old: |
        "BOOKS %s\n"
      new: |
        "books: %s\n"
  - package: ./examples/systems/outbox
    function: ErrUnreadable
    code:
      old: |
        "unreadable payload"
      new: |
        "a payload that nobody can read"
  - package: ./examples/systems/outbox/cmd/outbox
    function: redrive
    code:
      old: |
        "REDRIVEN letter=%d msg=%s delivery=%d\n"
      new: |
        "redriven %d of %s as %d\n"
  - package: ./examples/systems/outbox/cmd/outbox
    function: redrive
    code:
      old: |
        "REDRIVEN letters=%d\n"
      new: |
        "redriven letters: %d\n"
  - package: ./examples/systems/outbox/cmd/outbox
    function: purge
    code:
      old: |
        "PURGED messages=%d\n"
      new: |
        "purged %d\n"
fails:
  - {scenario: OK, check: consume prints}
  - {scenario: OK, check: accept prints}
  - {scenario: FO-queue, check: publish prints}
  - {scenario: FO-receiver, check: again prints}
also: [AW-receiver, CC1, CC1-conflict, CP1, CP4, DL1, DL2, DL4, ID-changed, IR1, O1, O1-kill-before,
       O2, O2-before, O2-kill, O3, O4, O4-before, O4-kill, O4-kill-before, O5, ONC1, ONC2, ONC3,
       PG-sender, SV-accept-before, SV-booking-after, SV-booking-before, SV-booking-silent,
       SV-queue-after]
