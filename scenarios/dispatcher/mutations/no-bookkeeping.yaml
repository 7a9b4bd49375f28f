# These edits don't affect control flow, so every scenario still runs all its steps.
mutation: no-bookkeeping
system: dispatcher
title: the stored records and the output are wrong; nothing else changes
edits:
  - package: ./dispatcher
    function: insertNotification
    code:
      old: |
        VALUES ($1, $2, $3, $4::bigint, $5, now() + make_interval(secs => $4::bigint::float8 / 1000))
      new: |
        VALUES ($1, $2, $3, $4::bigint, $5::integer,
                now() + make_interval(secs => $4::bigint::float8 / 1000)),
               ($1, $2 || '-copy', $3, $4::bigint, $5::integer,
                now() + make_interval(secs => $4::bigint::float8 / 1000))
  - package: ./dispatcher
    function: (*Dispatcher).updateTask
    code:
      old: |
        needs_review = $5,
               provider_msg_id = coalesce($6, provider_msg_id), last_error = $7,
               lease_owner = NULL, lease_until = NULL,
               next_attempt_at = now() + make_interval(secs => $8::float8 / 1000),
      new: |
        needs_review = NOT $5,
               provider_msg_id = coalesce($6, provider_msg_id), last_error = $7,
               lease_until = NULL,
               next_attempt_at = coalesce(now() + make_interval(secs => $8::float8 / 1000),
                                          now() + interval '1 year'),
  - package: ./dispatcher
    function: (*Dispatcher).endClaim
    code:
      old: lease_owner = NULL, lease_until = NULL, next_attempt_at = NULL,
      new: lease_owner = current_user, lease_until = NULL, next_attempt_at = now() + interval '1 year',
  - package: ./dispatcher
    function: (*Dispatcher).endClaim
    code:
      old: |
        VALUES ($1, $2, $3, 'NONE', $4, $5, now())
      new: |
        VALUES ($1, $2, $3, 'NONE', nullif($4::text, $4::text), $5, now())
  - package: ./dispatcher
    function: writeOutcome
    code:
      old: SET outcome = $2,
      new: 'SET outcome = nullif($2::text, $2::text),'
  - package: ./dispatcher
    function: (*Dispatcher).say
    code:
      old: |
        "W "+d.settings.Name+" "+format+"\n"
      new: |
        "w "+d.settings.Name+" "+strings.ToLower(format)+"\n"
fails:
  - {scenario: N2, check: logical_notifications}
  - {scenario: N2, check: leases_left}
also: [A1, B1-expired, B1-off, B2, B3, B3-400, C1-drain, C2, D1, D1-before, D2, F1-400, F1-503,
       F1-spent, L1, N1-conflict, P1, P1-sms, P2, P3, Q1, S1, T1, T2, T3, T4, U1]
