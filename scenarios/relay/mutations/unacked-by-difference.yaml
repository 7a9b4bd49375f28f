mutation: unacked-by-difference
system: relay
title: the unacked count is computed from two sequence numbers
edit:
  package: ./examples/systems/relay
  function: lockAndCount
  code:
    old: 'SELECT count(*) FROM item WHERE tenant = $1 AND acked_as IS NULL'
    new: |
      SELECT coalesce(max(i.seq_no), 0) - coalesce(min(t.last_acked_seq), 0)
        FROM tenant t LEFT JOIN item i ON i.tenant = t.name WHERE t.name = $1
fails:
  - {scenario: LIMIT-one, check: refused}
  - {scenario: LIMIT-one, check: unacked}
