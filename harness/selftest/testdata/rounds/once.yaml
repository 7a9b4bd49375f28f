# clock_test.go writes further scenarios for this system.
scenario: once
title: one round
system: rounds
steps: [run: {program: rounds, args: {kind: query, count: 1}}]
expect: [check: {fact: one, column: [1]}]
