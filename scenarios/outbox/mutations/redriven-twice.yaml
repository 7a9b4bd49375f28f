mutation: redriven-twice
system: outbox
title: a dead letter that was sent again stays with those to be sent
edit:
  package: ./examples/outbox
  function: lockLetters
  code:
    old: WHERE redriven_at IS NULL
    new: WHERE letter_id > 0
fails:
  - {scenario: DL5, check: deliveries}
  - {scenario: DL1, check: deliveries}
