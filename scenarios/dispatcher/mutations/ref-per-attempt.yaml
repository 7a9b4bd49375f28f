mutation: ref-per-attempt
system: dispatcher
title: each attempt has a new ref, so queries can't find earlier attempts
edit:
  package: ./dispatcher
  function: ref
  code:
    old: |
      fmt.Sprintf("task-%d", claim.TaskID)
    new: |
      fmt.Sprintf("task-%d-%d", claim.TaskID, claim.Attempt)
fails:
  - {scenario: P1-sms, check: sms ref}
