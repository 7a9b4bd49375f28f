// Package dispatcher delivers notifications over channels that may not reply.
//
// Notifier.Create turns an event into one notification, with a delivery task for each channel that the user has
// enabled. Dispatcher.RunOnce claims a due task, calls its channel over HTTP and records the outcome. The hard case is
// a request that gets no reply. So "unknown" is a durable state, not an error to retry blindly. A task leaves it
// through a query, a resend with the same key, or Dispatcher.ResolveManually.
//
// A unique constraint on user and event prevents duplicate notifications. Only a channel can prevent duplicate
// messages. The dispatcher relies on the channel's Contract to avoid causing them, and records those that it detects.
// SENT means only that the channel accepted the request.
//
// Limits:
//   - A superseded worker's call can't be recalled.
//   - Only the claim reads preferences, so disabling a channel doesn't stop an attempt that has begun.
//   - A database restored from a backup reuses task ids, and therefore idempotency keys.
//   - A channel that forgets keys treats a repeat as a new message.
//
// All times come from the database: durations are bound as milliseconds and added to now(). The worker's clock is used
// only for the HTTP timeout.
package dispatcher
