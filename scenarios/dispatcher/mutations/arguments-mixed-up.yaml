mutation: arguments-mixed-up
system: dispatcher
title: a notification's event key and text are swapped
edit:
  package: ./dispatcher
  function: (*Notifier).Create
  code:
    old: 'asked := order{user, eventKey, body, ttl.Milliseconds(), maxAttempts}'
    new: 'asked := order{user, body, eventKey, ttl.Milliseconds(), maxAttempts}'
fails:
  - {scenario: N1, check: the notification body}
  - {scenario: N1, check: the notification event_key}
