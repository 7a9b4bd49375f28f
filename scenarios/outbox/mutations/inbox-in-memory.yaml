mutation: inbox-in-memory
system: outbox
title: the inbox is only in memory, so a message is booked again after a restart
edits:
  - package: ./examples/systems/outbox
    function: Inbox
    code:
      old: database program.Database
      new: |
        database program.Database
        memory map[string]bool
  - package: ./examples/systems/outbox
    function: (*Inbox).lookUp
    code:
      old: var processed string
      new: |
        return i.memory[message.ID], nil
        var processed string
  - package: ./examples/systems/outbox
    function: (*Inbox).remember
    code:
      old: _, err := tx.Exec(ctx, `INSERT INTO inbox (msg_id, payload) VALUES ($1, $2::jsonb)`, message.ID, message.Payload)
      new: |
        var err error
        if i.memory == nil {
            i.memory = map[string]bool{}
        }
        i.memory[message.ID] = true
fails:
  - {scenario: O4-kill, check: inbox}
  - {scenario: O5, check: inbox after the kill}
  - {scenario: O5, check: ledger}
also: [SV-booking-after]
