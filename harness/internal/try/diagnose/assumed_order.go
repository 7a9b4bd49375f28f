package diagnose

import (
	"slices"

	"lostreply/harness/history"
	"lostreply/harness/internal/oracle"
	"lostreply/harness/internal/planner"
)

var assumedOrder = Mistake{
	Name: "assumed-order",
	Why:  "events can arrive in any order, but the result depends on the usual one",
	Fix: "treat an event only as a hint: lock the row, fetch the current state from the sender, and store that. " +
		"Or compare the events' versions, ignore an older one, and fail one that is too early",
	// Two events arrive in the other order, and the last write differs or is missing.
	pattern: func(r *analysis) *Diagnosis {
		if r.duplicate != nil || !r.endsWithOldEvent() && !r.hasSwappedEvents() {
			return nil
		}
		return matched(r.lastAffecting())
	},
	Page: Page{
		Summary: "Events or commits arrive in a different order than the code expects",
		Text: `
Suppose that Stripe reports a subscription as incomplete, and then as active. The first webhook is delayed, so
your handler stores it last and locks out a paying customer. Commits are reordered too: job 8 can become
visible before job 7.

Store each event's timestamp or version, and ignore older events. Or fetch the current state from the sender.
Store an event that arrives too early, or fail it so that it is redelivered. When polling a table, query for
all unfinished jobs regardless of their id, each time in a new transaction. Don't sleep in the handler to
restore the order: an event can be hours late.`,
		Case: "incidents/webhook-out-of-order",
		Broken: `
insert into subscriptions values ($1, $2, $3)
  on conflict (id) do update set status = excluded.status, as_of = excluded.as_of`,
		Fixed: `
insert into subscriptions values ($1, $2, $3)
  on conflict (id) do update set status = excluded.status, as_of = excluded.as_of
  where subscriptions.as_of < excluded.as_of`,
		Incident: `
In Laravel Cashier, a late webhook set an active subscription back to incomplete.
https://github.com/laravel/cashier-stripe/issues/1201`,
	},
}

// hasSwappedEvents reports whether the fault only reordered messages, webhooks or requests, and held no operation.
func (r *analysis) hasSwappedEvents() bool {
	if r.RunKind != oracle.AnyOrder && r.RunKind != oracle.Swapped {
		return false
	}
	isArrival := func(op *history.Operation) bool { return op.TakesJob() || op.Webhook != nil || op.Sending > 0 }
	return !r.wasHeld() && r.History.Any(isArrival) && r.hasOtherOrder()
}

// hasOtherOrder reports whether the run may have reordered events. It is false if the webhooks were only delayed, and
// arrived in the same order as in the baseline.
func (r *analysis) hasOtherOrder() bool {
	types := func(h history.History) (all []string) {
		for _, op := range planner.Deliveries(h) {
			all = append(all, op.Webhook.Type)
		}
		return all
	}
	got, usual := types(r.History), types(r.Baseline)
	return r.target != nil || len(usual) == 0 || !slices.Equal(got[:min(len(got), len(usual))], usual)
}

// endsWithOldEvent reports whether the retry of an older webhook overwrote the correct value from a newer one.
//
// For example, the delivery of "incomplete" fails, and the next event, "active", is committed. Then "incomplete" is
// redelivered and overwrites it.
func (r *analysis) endsWithOldEvent() bool {
	deliveries, relevant := planner.Deliveries(r.History), r.affecting(r.changes)
	// firstSent returns the index of the first delivery of the event whose handler made the change c.
	firstSent := func(c *change) (at int, servesEvent bool) {
		served := r.webhookServedBy(c.firstWrite())
		if served == nil {
			return 0, false
		}
		isSameEvent := func(d *history.Operation) bool { return d.Webhook.ID == served.Webhook.ID }
		return slices.IndexFunc(deliveries, isSameEvent), true
	}
	if len(relevant) < 2 || len(relevant) < len(r.affecting(r.expected)) {
		return false
	}
	savedLast, lastServesEvent := firstSent(relevant[len(relevant)-1])
	savedBefore, otherServesEvent := firstSent(relevant[len(relevant)-2])
	return lastServesEvent && otherServesEvent && savedLast < savedBefore
}
