mutation: state-not-compared
system: dispatcher
title: the finish does not compare the state, so a late holder changes a parked task
edit:
  package: ./dispatcher
  function: (*Dispatcher).updateTask
  code:
    old: AND state = 'SENDING' AND attempt_token = $2
    new: AND attempt_token = $2
fails:
  - {scenario: L2, check: task after the late finish}
