mutation: window-not-kept
system: outbox-jetstream
title: the duplicate window is an hour, and outlast doesn't wait for it
edits:
  - package: ./examples/systems/outbox/jetstream
    function: (*Connection).Setup
    code:
      old: config.Storage, config.Duplicates = broker.FileStorage, settings.Window
      new: config.Storage, config.Duplicates = broker.FileStorage, time.Hour
  - package: ./examples/systems/outbox/jetstream
    function: (*Connection).OutlastWindow
    code:
      old: 'for forgotten := -1; forgotten < 1; {'
      new: 'for forgotten := 1; forgotten < 1; {'
fails:
  - {scenario: JS3, check: broker after the retry}
  - {scenario: JS3, check: 'again prints "(known)"'}
