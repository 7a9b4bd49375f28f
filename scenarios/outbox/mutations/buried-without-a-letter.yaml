mutation: buried-without-a-letter
system: outbox
title: a delivery that is given up leaves no dead letter, and is lost
edit:
  package: ./examples/systems/outbox
  function: (*queued).Bury
  code:
    old: |
      INSERT INTO dead_letter (delivery_id, msg_id, payload, failures, reason, error)
      SELECT delivery_id, msg_id, payload, failures, $2, $3 FROM buried
    new: SELECT delivery_id, msg_id, payload, failures, $2::text, $3::text FROM buried
fails:
  - {scenario: DL1, check: dead letters after 3 failures}
  - {scenario: DL2, check: dead_letters}
also: [DL5, O6]
