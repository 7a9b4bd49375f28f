mutation: buffer-asked-for
system: relay
title: the account goes by the send buffer that was asked for, not by the one that there is
edit:
  package: ./examples/relay
  function: SendBuffer.capacity
  code:
    old: return b.Bytes
    new: return b.AskedBytes
fails:
  - {scenario: BUFFER, check: acked}
