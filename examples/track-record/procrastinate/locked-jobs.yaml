scenario: locked-jobs
title: with the documented recovery task, two jobs that share a lock succeed
system: procrastinate
tags: [slow]
faults: transient
horizon: 2h
steps:
  - sql:
      run: |
        insert into procrastinate_jobs (queue_name, task_name, lock, args)
        values ('default', 'work', 'customer', '{"name": "a"}'), ('default', 'work', 'customer', '{"name": "b"}')
  - start: {program: worker}
expect:
  - check: {journal: work.done, count: {effects: {min: 1}}}
  - check:
      title: a job that has succeeded has done its work
      never: select count(*) as done from calls where effect having done < (select count(*) from jobs where status = 'succeeded')
      of: jobs
  - check:
      title: both jobs succeed
      fact: jobs
      column: [succeeded, succeeded]
