mutation: error-and-message-mixed-up
system: dispatcher
title: the message id and the last error are written in each other's place
edit:
  package: ./dispatcher
  function: (*Dispatcher).updateTask
  code:
    old: provider_msg_id = coalesce($6, provider_msg_id), last_error = $7
    new: provider_msg_id = $7, last_error = coalesce($6, last_error)
fails:
  - {scenario: T1, check: task provider_msg_id}
  - {scenario: P1, check: task last_error}
also: [T2, T3]
