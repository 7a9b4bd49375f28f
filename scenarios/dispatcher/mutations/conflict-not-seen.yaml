mutation: conflict-not-seen
system: dispatcher
title: a notification with a different body counts as a duplicate
edit:
  package: ./dispatcher
  function: readExisting
  code:
    old: (n.body, n.ttl_millis, n.max_attempts) <> ($3, $4::bigint, $5::integer)
    new: ($3::text, $4::bigint, $5::integer) IS NULL
fails:
  - {scenario: N1-conflict, check: other prints}
