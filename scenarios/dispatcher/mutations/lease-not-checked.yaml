mutation: lease-not-checked
system: dispatcher
title: a task that is being sent is due at once, whatever its lease says
edit:
  package: ./dispatcher
  function: selectDue
  code:
    old: WHERE t.due_at <= now() AND (t.state <> 'SENDING' OR t.lease_until < now())
    new: WHERE (t.state = 'SENDING' OR t.due_at <= now())
fails:
  - {scenario: P1, check: task within the lease lease_owner}
  - {scenario: D2, check: calls within the lease}
also: [P1-sms]
