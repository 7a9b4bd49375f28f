mutation: message-id-lost
system: dispatcher
title: the channel's message id is not saved
edit:
  package: ./dispatcher
  function: (*Dispatcher).updateTask
  code:
    old: provider_msg_id = coalesce($6, provider_msg_id),
    new: provider_msg_id = coalesce(provider_msg_id, left($6::text, 0)),
fails:
  - {scenario: T1, check: task provider_msg_id}
