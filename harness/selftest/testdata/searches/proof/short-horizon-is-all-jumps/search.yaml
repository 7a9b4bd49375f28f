scenario: search
title: the job is done within six minutes
system: short-horizon-is-all-jumps
faults: crash
horizon: 6m
steps:
  - start: {program: worker}
expect:
  - check: {fact: jobs, column: [done]}
