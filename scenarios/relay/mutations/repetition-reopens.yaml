mutation: repetition-reopens
system: relay
title: an event that is offered again makes its item unacked and due again
edit:
  package: ./examples/systems/relay
  function: findEarlier
  code:
    old: SELECT (SELECT body FROM item WHERE id = $1)
    new: |
      WITH again AS (
          UPDATE item SET acked_as = NULL, due_at = now() WHERE id = $1 RETURNING body)
      SELECT (SELECT body FROM again)
fails:
  - {scenario: R7, check: unacked after the restart}
