mutation: finish-not-retried
system: dispatcher
title: a finish is not retried if the reply to its COMMIT is lost
edit:
  package: ./dispatcher
  function: (*Dispatcher).finish
  code:
    old: |
      result, err = d.finishOnce(ctx, held, seen, decided)
      }
    new: |
      }
fails:
  - {scenario: D1, check: w1 retried}
  - {scenario: D1-before, check: w1 prints}
  - {scenario: D1-before, check: task state}
