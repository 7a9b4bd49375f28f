scenario: search
title: the invoice ends in the archive
system: s3
faults: transient
horizon: 5m
steps:
  - submit: {job: upload}
  - run: {program: archive}
expect:
  - check: {fact: files, field: key, column: [archive/invoice]}
