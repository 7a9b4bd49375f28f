mutation: commit-not-awaited
system: outbox
title: synchronous_commit is off, so commits are lost when the server is killed
edit:
  package: ./examples/systems/program
  function: connect
  code:
    old: config.DefaultQueryExecMode = pgx.QueryExecModeExec
    new: |
      config.DefaultQueryExecMode = pgx.QueryExecModeExec
      config.RuntimeParams["synchronous_commit"] = "off"
fails:
  - {scenario: PG-sender, check: contracts after the recovery}
