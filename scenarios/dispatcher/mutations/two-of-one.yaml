mutation: two-of-one
system: dispatcher
title: one event becomes two notifications with numbered keys
edit:
  package: ./dispatcher
  function: insertNotification
  code:
    old: |
      VALUES ($1, $2, $3, $4::bigint, $5, now() + make_interval(secs => $4::bigint::float8 / 1000))
          ON CONFLICT
    new: |
      SELECT $1, $2 || '-' || copy, $3, $4::bigint, $5,
             now() + make_interval(secs => $4::bigint::float8 / 1000)
        FROM generate_series(1, 2) AS copy
          ON CONFLICT
fails:
  - {scenario: N1, check: logical_notifications}
  - {scenario: N2, check: logical_notifications}
also: [NC1, NC2]
