mutation: certain-after-400
system: dispatcher
title: a 400 clears the doubt that an earlier attempt left
edit:
  package: ./dispatcher
  function: judgeRejection
  code:
    old: |
      if s.Uncertain {
          return stillUnknown(true)
      }
    new: ""
fails:
  - {scenario: B3-400, check: task state}
  - {scenario: B3-400, check: for_review}
