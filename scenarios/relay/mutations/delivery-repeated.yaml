mutation: delivery-repeated
system: relay
title: a delivery without a reply is retried at once, and the retry is not counted
edit:
  package: ./examples/systems/relay
  function: (*Sink).call
  code:
    old: 'response, err := program.OneRequestClient(dialer, timeout).Do(request)'
    new: |
      response, err := program.OneRequestClient(dialer, timeout).Do(request)
      if err != nil {
          request.Body = io.NopCloser(bytes.NewReader(body))
          response, err = program.OneRequestClient(dialer, timeout).Do(request)
      }
fails:
  - {scenario: DOWN, check: unacked while the sink is down}
