scenario: publish-unheard
title: "negative control: the broker's confirmation is lost, and the job is published twice"
system: sidecar
steps:
  - start: {program: publish}
  - breakpoint: {worker: publish, event: queue, phase: reply} # -v shows the events
  - sever: {worker: publish}
  - wait: {worker: publish}
  - run: {program: read}
expect:
  - check: {exposes: the job is queued twice, file: jobs, column: [receipt 7, receipt 7]}
