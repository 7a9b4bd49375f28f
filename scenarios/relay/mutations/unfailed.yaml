unfailed:
  - scenario: [KILL, R7]
    check: first ended
    why: that the relay was killed is the harness's doing, and shown by its own tests (harness/process)
  - scenario: "KILL-*"
    check: first ended
    why: that the relay was killed is the harness's doing, and shown by its own tests (harness/process)
