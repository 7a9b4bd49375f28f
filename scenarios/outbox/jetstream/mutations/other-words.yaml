mutation: other-words
system: outbox-jetstream
title: the commands print in the wrong format
edits:
  - package: ./examples/systems/outbox
    function: Settings.say
    code:
      old: |
        fmt.Fprintf(s.Output, format+"\n", arguments...)
      new: |
        fmt.Fprintf(s.Output, strings.ToLower(format)+"\n", arguments...)
  - package: ./examples/systems/outbox/cmd/outbox
    function: outlast
    code:
      old: '"WINDOW OVER"'
      new: '"window over"'
  - package: ./examples/systems/outbox/jetstream
    function: (*Connection).Send
    code:
      old: '"(known)"'
      new: '"(once more)"'
fails:
  - {scenario: JS1, check: consume prints}
  - {scenario: JS3, check: outlast prints}
  - {scenario: JC1, check: publish prints}
  - {scenario: JC4, check: again prints}
also: [JS10, JS2, JS3, JS4, JS4-before, JS6, JS7, JS8, JS9, JS9-before]
