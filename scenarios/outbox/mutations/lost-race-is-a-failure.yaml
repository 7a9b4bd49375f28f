mutation: lost-race-is-a-failure
system: outbox
title: a consumer that lost the insert to another does not look again, and counts a failure
edit:
  package: ./examples/outbox
  function: (*Inbox).Receive
  code:
    old: if lostTheRace(err) {
    new: if lostTheRace(err) && message.ID == "" {
fails:
  - {scenario: CC1, check: failures on record}
  - {scenario: CC1, check: acked}
