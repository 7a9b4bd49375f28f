mutation: sent-twice
system: dispatcher
title: each message is sent twice in one attempt, under two keys
edit:
  package: ./dispatcher
  function: client.send
  code:
    old: 'response, err := c.transport.Do(request)'
    new: |
      request.Header.Set(idempotencyHeader, "again-"+idempotencyKey(claim))
      if first, err := c.transport.Do(request); err == nil {
          first.Body.Close()
      }
      if request, err = sendRequest(ctx, contract, claim); err != nil {
          return Observation{Outcome: IOError, Detail: err.Error()}
      }
      response, err := c.transport.Do(request)
fails:
  - {scenario: N2, check: push requests}
  - {scenario: N2, check: sms effects}
also: [C1-drain, D1, D1-before, F1-400, F1-spent, L2, P2, P4, U1]
