# These edits don't affect control flow before the report, so scenarios still reach their breakpoints.
mutation: no-bookkeeping
system: relay
title: item ids, counts and output are wrong, and a report treats unacked items as acked
edits:
  - package: ./examples/systems/relay
    function: (*event).id
    code:
      old: e.tenant + "-"
      new: strings.ToUpper(e.tenant) + "-"
  - package: ./examples/systems/relay
    function: claimIn
    code:
      old: RETURNING id, tenant, body
      new: RETURNING lower(id), tenant, body
  - package: ./examples/systems/relay
    function: takeACKs
    code:
      old: heard := slices.Compact(slices.Sorted(slices.Values(ids)))
      new: |
        heard := slices.Compact(slices.Sorted(slices.Values(ids)))
        for i := range heard {
            heard[i] = strings.ToUpper(heard[i])
        }
  - package: ./examples/systems/relay
    function: (*Sink).call
    code:
      old: request.Header.Set(itemHeader, id)
      new: request.Header.Set(itemHeader, strings.Replace(id, "-2", "-1", 1)) # t1-3 must still give a second ACK
  - package: ./examples/systems/relay
    function: (*Intake).Push
    code:
      old: 'counted := changes{{pushed, 1}}'
      new: 'counted := changes{{acksRepeated, 1}}'
  - package: ./examples/systems/relay
    function: (*Intake).write
    code:
      old: counted.add(writtenBytes, taken)
      new: ""
  - package: ./examples/systems/relay
    function: ackOne
    code:
      old: counted.add(acked, tag.RowsAffected())
      new: ""
  - package: ./examples/systems/relay
    function: readReport
    code:
      old: if err := report.readTallies(ctx, tx); err != nil {
      new: |
        _, err := tx.Exec(ctx, `
            UPDATE item SET acked_as = nextval('ledger'), due_at = NULL, parked = false
             WHERE acked_as IS NULL`)
        if err != nil {
            return nil, err
        }
        if err := report.readTallies(ctx, tx); err != nil {
  - package: ./examples/systems/relay/cmd/relay
    function: pushAll
    code:
      old: |
        "RESULT pushed=%d refused=%d\n", pushed, refused
      new: |
        "RESULT pushed=%d refused=%d\n", refused, pushed
  - package: ./examples/systems/relay/cmd/probe
    function: (*seen).print
    code:
      old: |
        "PROBE %s=%d\n"
      new: |
        "probe %s=%d\n"
fails:
  - {scenario: KILL, check: unacked after the kill}
  - {scenario: KILL-run, check: unacked after the kill}
  - {scenario: KILL-run, check: unacked after the restart}
  - {scenario: KILL-push, check: unacked}
also: ["KILL-*"]
