mutation: outcome-not-recorded
system: dispatcher
title: an attempt's outcome is not recorded
edits:
  - package: ./dispatcher
    function: writeOutcome
    code:
      old: SET outcome = $2,
      new: 'SET outcome = nullif($2::text, $2::text),'
  - package: ./dispatcher
    function: (*Dispatcher).endClaim
    code:
      old: |
        VALUES ($1, $2, $3, 'NONE', $4, $5, now())
      new: |
        VALUES ($1, $2, $3, 'NONE', nullif($4::text, $4::text), $5, now())
fails:
  - {scenario: N2, check: attempts_without_outcome}
  - {scenario: T1, check: attempts}
  - {scenario: B1-off, check: attempts}
