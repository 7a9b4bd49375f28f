package mistake

import (
	"slices"

	"lostreply/harness/history"
	"lostreply/harness/judge"
	"lostreply/harness/try/plan"
)

var assumedOrder = Mistake{
	Name: "assumed-order",
	check: func(r *run) *Diagnosis {
		if r.skipsLateCommit() {
			return r.advise(
				"a job gets its id before it is committed, and the worker looks only for higher ids, or in an old snapshot",
				"look for all unfinished jobs, whatever their id, and each time in a new transaction",
			)
		}
		isSwapped := r.Test == judge.AnyOrder || r.Test == judge.Swapped
		arrivals := filter(
			r.History.Operations,
			func(op *history.Operation) bool { return op.TakesJob() || op.Webhook != nil || op.Sending > 0 },
		)
		if r.repeat != nil ||
			!r.endsWithOldEvent() && (!isSwapped || r.wasHeld() || len(arrivals) == 0 || !r.hasOtherOrder()) {
			return nil
		}
		makers := r.makers(r.changes)
		if service := first(
			arrivals,
			func(op *history.Operation) bool { return op.Webhook != nil },
		); service != nil && len(makers) >= len(r.makers(r.usual)) &&
			len(makers) > 0 {
			return r.advise(
				"events come in any order, and the last one to arrive wins", // several of Stripe's have the same second
				"take the event only as a hint: lock the row, get the object from "+service.Worker+", and save that. The events' times are too coarse to order them",
				makers[len(makers)-1].statement(r.harm.Table),
			)
		} else if len(makers) >= len(r.makers(r.usual)) &&
			len(makers) > 0 {
			return r.advise(
				"events come in any order, and the last one to arrive wins",
				"save each event's time or version, and ignore one that is older. Or ask the sender for the current state",
				makers[len(makers)-1].statement(r.harm.Table),
			)
		}
		return r.advise(
			"events come in any order, and the worker relies on the usual one",
			"keep an event that comes too early, or let it fail so that it comes again. Never let an older event overwrite a newer one",
			last(makers, func(*change) bool { return true }).statement(r.harm.Table),
		)
	},
	Page: Page{
		Summary: "Events or commits come in a different order than the code expects",
		Text: `
Suppose that Stripe reports a subscription as incomplete, and then as active. The first webhook is delayed, so
your handler saves it last, and locks a paying customer out. Commits change order too: job 8 can appear before
job 7.

Save each event's time or version, and ignore older events. Or ask the sender for the current state. Keep an
event that comes too early, or let it fail so that it comes again. In a table, look for all unfinished jobs,
whatever their id, each time in a new transaction. Don't sleep in the handler to restore the order. An event
can be hours late.`,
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

// hasOtherOrder is false if a service's events have only come late.
func (r *run) hasOtherOrder() bool {
	types := func(h history.History) (all []string) {
		for _, op := range plan.Deliveries(h) {
			all = append(all, op.Webhook.Type)
		}
		return all
	}
	got, usual := types(r.History), types(r.Baseline)
	return r.hit != nil || len(usual) == 0 || !slices.Equal(got[:min(len(got), len(usual))], usual)
}

// skipsLateCommit reports whether a job was committed after a later one was done, and no worker has begun a job since.
func (r *run) skipsLateCommit() bool {
	at := slices.IndexFunc(r.History.Steps, func(s history.Step) bool {
		return s.Kind == "sql" && s.Text == "commit" || s.Kind == "release" && r.hit != nil && r.isSender(r.hit)
	})
	if r.Test != judge.Race || r.harm.Kind == judge.Twice || r.harm.Shape == judge.Merged || at < 0 {
		return false
	}
	isWork := func(c *change) bool { return !r.isSender(c.Operation) && !r.Heartbeats.Has(c.Operation) }
	firstStep := first(r.usual, isWork)
	begun := last(r.changes, func(c *change) bool { return firstStep != nil && countLike(firstStep, []*change{c}) > 0 })
	return begun != nil && begun.Reply.Sequence <= r.History.Steps[at].After
}

// endsWithOldEvent reports whether the harm is saved for the retry of a webhook, after it was right for a later one.
func (r *run) endsWithOldEvent() bool {
	deliveries, makers := plan.Deliveries(r.History), r.makers(r.changes)
	firstSent := func(c *change) int { // the position of the first attempt for its event; -1 if it serves none
		served := last(deliveries, func(d *history.Operation) bool { return history.IsServing(c.statement(""), d) })
		return slices.IndexFunc(
			deliveries,
			func(d *history.Operation) bool { return served != nil && d.Webhook.ID == served.Webhook.ID },
		)
	}
	if len(makers) < 2 || len(makers) < len(r.makers(r.usual)) {
		return false
	}
	old := firstSent(makers[len(makers)-1])
	return old >= 0 && old < firstSent(makers[len(makers)-2])
}
