mutation: manual-note-lost
system: dispatcher
title: the operator's note is not saved
edit:
  package: ./dispatcher
  function: (*Dispatcher).ResolveManually
  code:
    old: d.settings.Name, note)
    new: |
      d.settings.Name, "")
fails:
  - {scenario: T3-concurrent, check: recorded note}
