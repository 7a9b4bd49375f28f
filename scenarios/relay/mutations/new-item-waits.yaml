mutation: new-item-waits
system: relay
title: a new item is not due until after a delay
edit:
  package: ./examples/systems/relay
  function: writeItem
  code:
    old: |
      INSERT INTO item (id, tenant, seq_no, body, bytes, unacked_limit)
      SELECT $1, $2, $3, $4, $5::bigint, $6
    new: |
      INSERT INTO item (id, tenant, seq_no, body, bytes, unacked_limit, due_at)
      SELECT $1, $2, $3, $4, $5::bigint, $6, now() + interval '1 minute'
fails:
  - {scenario: R6, check: items}
  - {scenario: R6, check: sink ref}
  - {scenario: R2, check: queue used_bytes}
  - {scenario: R4, check: sink requests}
also: [CHANGED-limit, LATE, R5, RN-0, RN-B, RN-C, STRAY, TWO]
