mutation: loser-writes-tasks
system: dispatcher
title: a repeated create adds tasks for newly enabled channels
edits:
  - package: ./dispatcher
    function: createIn
    code:
      old: return readExisting(ctx, tx, asked)
      new: |
        existing, err := readExisting(ctx, tx, asked)
        if err == nil {
            _, err = insertTasks(ctx, tx, existing.NotificationID, asked)
        }
        return existing, err
  - package: ./dispatcher
    function: insertTasks
    code:
      old: ORDER BY channel RETURNING id
      new: ORDER BY channel ON CONFLICT DO NOTHING RETURNING id
fails:
  - {scenario: N1-conflict, check: task channels}
