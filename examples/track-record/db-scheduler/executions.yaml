# db-scheduler's README promises that a single scheduler runs each execution, and that dead and failed ones run again.
scenario: executions
title: a dead execution is revived, a failed one is retried, and its follow-up task runs
system: db-scheduler
tags: [slow]
faults: transient
horizon: 2h
steps:
  - sql:
      run: >
        insert into scheduled_tasks (task_name, task_instance, execution_time, picked, version)
        values ('charge', '1', now(), false, 1)
  - start: {program: worker}
expect:
  - check: {journal: payments.charge, count: {effects: 1}}
  - check: {journal: warehouse.ship, count: {effects: {min: 1}}}
  - check: {title: no execution is left, of: changes, never: select * from tasks}
  - check:
      title: a shipment is repeated only if the fault forces it
      of: calls
      never: >
        select count(*) as made from calls where call = 'warehouse.ship' and effect
        having made > 1 + (select total(repeats) from fault)
