mutation: buffer-asked-for
system: relay
title: the relay uses the requested send buffer size instead of the effective one
edit:
  package: ./examples/systems/relay
  function: SendBuffer.capacity
  code:
    old: return b.Bytes
    new: return b.AskedBytes
fails:
  - {scenario: BUFFER, check: acked}
