scenario: search
title: the job is done within six minutes
system: short-horizon-is-all-jumps
faults: killed
horizon: 6m
steps:
  - start: {program: worker}
expect:
  - check: {fact: jobs, column: [done]}
