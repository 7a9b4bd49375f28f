mutation: more-sent-than-taken
system: outbox
title: each message is written into the queue twice, and a consumer ends after one delivery
edits:
  - package: ./examples/systems/outbox
    function: insertDelivery
    code:
      old: VALUES ($1, $2) RETURNING
      new: VALUES ($1, $2), ($1, $2) RETURNING
  - package: ./examples/systems/outbox/cmd/outbox
    function: loop
    code:
      old: return settled, err
      new: return settled && !pace.Drain, err
fails:
  - {scenario: FO-receiver, check: the booking is gone}
