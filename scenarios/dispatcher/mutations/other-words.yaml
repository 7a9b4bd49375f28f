mutation: other-words
system: dispatcher
title: the commands print in the wrong format
edits:
  - package: ./dispatcher
    function: (*Dispatcher).say
    code:
      old: |
        "W "+d.settings.Name+" "+format+"\n"
      new: |
        "w "+d.settings.Name+" "+strings.ToLower(format)+"\n"
  - package: ./dispatcher/cmd/dispatcher
    function: create
    code:
      old: |
        "CREATED notification=%d created=%t tasks=%s conflict=%t\n"
      new: |
        "created notification %d new %t tasks %s conflict %t\n"
  - package: ./dispatcher/cmd/dispatcher
    function: resolve
    code:
      old: |
        "RESOLVED rows=%d\n"
      new: |
        "resolved %d rows\n"
fails:
  - {scenario: T1, check: w1 prints}
  - {scenario: N1, check: creates that report an insert}
  - {scenario: T3-concurrent, check: operators who updated 1 row}
also: [N1-conflict]
