mutation: crash-after-ack
system: outbox-jetstream
title: the consumer exits with status 73 right after the broker has confirmed its acknowledgement
edit:
  package: ./examples/systems/outbox/jetstream
  function: (*delivery).Ack
  code:
    old: return d.end(ctx, "acknowledge", "+ACK")
    new: |
      if err := d.end(ctx, "acknowledge", "+ACK"); err != nil {
          return err
      }
      fmt.Println("CRASH after-ack")
      os.Exit(73)
      return nil
fails:
  - {scenario: JS1, check: consume ended}
  - {scenario: JS10, check: broker after the crash ack_pending}
