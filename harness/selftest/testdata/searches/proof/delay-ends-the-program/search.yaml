scenario: search
title: the visit is counted once
system: delay-ends-the-program
faults: [delay]
steps:
  - run: {program: count}
expect:
  - check: {fact: visits, column: ["1"]}
