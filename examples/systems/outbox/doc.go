// Package outbox moves a contract's amount from one service's database to another's ledger. The transport may deliver
// duplicates, but no amount is lost or booked twice.
//
// There are three databases, and no transaction spans them. Sender.Accept writes a contract and its outbox message in
// one transaction. Publisher.PublishOnce locks an unsent message, commits it to the transport, and only then marks it
// sent. A crash in between causes a duplicate, never a loss. Consumer.ConsumeOnce takes a delivery, commits its message
// id and amount together (Inbox.Receive), and only then acknowledges it. A crash in between causes a redelivery, which
// the inbox detects.
//
// Each physical delivery has its own delivery id. The message id is chosen once, when the contract is accepted. For a
// known message id, the inbox compares the payloads by value, and returns ErrConflict if they differ.
//
// The guarantee is "effectively once in the receiver's database". Its limits:
//   - Deliveries repeat, and so would any effect outside that database.
//   - Order is not preserved: later messages overtake a postponed one.
//   - A message that is redelivered after Inbox.Purge removed its row is booked again.
//   - Queue doesn't count crashes as failures, so a delivery that always kills its consumer is never buried.
//   - Workers hold locks, not leases. A dead worker's locks are released at once, a frozen worker's never.
//
// All times come from the databases.
package outbox
