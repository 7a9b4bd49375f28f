scenario: within
title: the replica is a second behind, and the subscriber sees the change within five
system: feed-reads-replica
steps:
  - start: {program: web}
  - start: {program: watcher}
  - await: {fact: latest, column: [0]}
  - lag: {for: 1s}
  - send: {to: web, put: /runs/1/progress/100}
  - check: {fact: latest, column: [100], within: 5s}
