scenario: search
title: the server starts, and saves a note
system: server-never-listens
faults: transient
steps:
  - start: {program: web}
  - submit: {job: note}
expect:
  - check: {effects: main.notes, count: 1}
