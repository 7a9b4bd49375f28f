mutation: call-inside-the-transaction
system: dispatcher
title: the claim commits after the call, so a worker killed in mid-call leaves no trace
edits:
  - package: ./dispatcher
    function: claim
    code:
      old: Ending ending
      new: |
        Ending ending
        early *Observation
  - package: ./dispatcher
    function: (*Dispatcher).claimIn
    code:
      old: return taken, d.holdClaim(ctx, tx, taken, due.PreferredAddress)
      new: |
        if err := d.holdClaim(ctx, tx, taken, due.PreferredAddress); err != nil {
            return nil, err
        }
        seen := d.client.call(ctx, contract, taken)
        taken.early = &seen
        return taken, nil
  - package: ./dispatcher
    function: (*Dispatcher).RunOnce
    code:
      old: seen := d.client.call(ctx, d.contracts[held.Channel], held)
      new: seen := *held.early
fails:
  - {scenario: P1, check: task after the kill state}
  - {scenario: P1, check: attempts}
also: [L1, NC3, P1-sms, P2, S1]
