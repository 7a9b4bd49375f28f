mutation: redriven-twice
system: outbox
title: a dead letter can be redriven more than once
edit:
  package: ./examples/systems/outbox
  function: lockLetters
  code:
    old: WHERE redriven_at IS NULL
    new: WHERE letter_id > 0
fails:
  - {scenario: DL5, check: deliveries}
  - {scenario: DL1, check: deliveries}
