mutation: retry-delay-ignored
system: dispatcher
title: the next attempt follows at once
edit:
  package: ./dispatcher
  function: (*Dispatcher).nextDelay
  code:
    old: delay := d.settings.RetryDelay
    new: delay := time.Duration(0)
fails:
  - {scenario: T1, check: requests during the retry delay}
  - {scenario: F1-503, check: requests during the retry delay}
