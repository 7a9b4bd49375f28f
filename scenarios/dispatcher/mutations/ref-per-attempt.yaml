mutation: ref-per-attempt
system: dispatcher
title: each attempt names the task anew, so that nothing can be found out about an earlier one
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
