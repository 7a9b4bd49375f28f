mutation: lost-race-is-a-failure
system: outbox
title: a consumer that loses the race to insert counts a failure instead of rereading
edit:
  package: ./examples/systems/outbox
  function: (*Inbox).Receive
  code:
    old: if lostTheRace(err) {
    new: if lostTheRace(err) && message.ID == "" {
fails:
  - {scenario: CC1, check: recorded failures}
  - {scenario: CC1, check: acked}
