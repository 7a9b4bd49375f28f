package diagnose

import (
	"slices"
	"strings"

	"lostreply/harness/history"
	"lostreply/harness/internal/oracle"
)

var noRetry = Mistake{
	Name: "no-retry",
	Why:  "$subject fails with a transient error, and the worker gives up instead of retrying it",
	Fix:  "retry it later on a new connection, and make it idempotent. Give up only after a permanent error",
	// An operation fails without an effect, and the job is abandoned.
	pattern: func(r *analysis) *Diagnosis {
		switch {
		case r.gotError() && r.target.Sending > 0 && !r.History.Any(r.isRedelivery), r.reacts(staysOffline):
			return matched().about(r.target)
		case r.anomaly.Shape == oracle.Undone:
		case r.reacts(givesUp) && r.gotError() && !r.wasDone():
			return matched(r.target, r.loss.evidence).about(r.target)
		case r.reacts(stops) && r.loss.done == nil && r.isNeverRetried() && r.acknowledgement() == nil:
			return matched().about(r.target)
		}
		return nil
	},
	Page: Page{
		Summary: "Work is abandoned after a transient error",
		Text: `
Suppose that your worker bills 12 GB of storage, and the database is down for five seconds. The worker
abandons the job, so the customer is never billed, although a retry would have succeeded. The same applies to
a 429, a 503 or a crash.

Make each step idempotent, and retry later on a new connection. Give up only after a permanent error, such as
invalid input. Resend a webhook until it is acknowledged, or have its receiver fetch missed events
periodically. Three quick attempts in a loop are not enough: they can all fall within the same outage.`,
		Case: "stores/kafka-commits-after-db-error",
		Broken: `
try:
    process(json.loads(message.value()))
…
except psycopg.Error as error:
    dead_letter(message, type(error).__name__)`,
		Fixed: `
try:
    process(json.loads(message.value()))
…
except psycopg.Error as error:
    raise
…
except Exception:
    …
    # the same message comes again
    consumer.seek(confluent_kafka.TopicPartition(message.topic(), message.partition(), message.offset()))`,
		Incident: `
GOV.UK Notify treated every 4xx as permanent, so it dropped a callback after a 429.
https://github.com/alphagov/notifications-api/issues/3289`,
	},
}

// neverReconnects reports whether the job is still queued, and the consumer has not contacted the broker since its
// connection was reset.
func (r *analysis) neverReconnects() bool {
	isConsumer := r.target.Handling == history.Receives || r.target.Handling == history.Acknowledges
	staysQueued := func(h oracle.Anomaly) bool {
		return h.Kind == oracle.Stuck && strings.HasPrefix(h.Subject, r.target.To+".")
	}
	reconnects := func(op *history.Operation) bool {
		return op.ID > r.target.ID && op.To == r.target.To && op.Worker == r.target.Worker
	}
	isCutOff := r.step.Kind == "sever" && isConsumer
	return isCutOff && slices.ContainsFunc(r.Anomalies, staysQueued) && !r.History.Any(reconnects)
}
