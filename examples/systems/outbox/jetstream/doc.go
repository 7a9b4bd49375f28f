// Package jetstream is the outbox's transport over a NATS JetStream broker.
//
// The broker uses acknowledgements where the SQL queue uses transactions. A message is sent once the broker replies
// with a PubAck, and done once the broker confirms the consumer's ack. Until then it is redelivered after each AckWait,
// with a new delivery id and the same message id. Within its duplicate window, the broker drops a message with a known
// id. It never compares payloads, so a conflict within the window goes unnoticed.
//
// The broker runs on the real clock. It stores messages in files, so they survive a broker crash. Whether they survive
// a machine crash depends on its sync interval.
package jetstream
