package draft

import (
	"maps"
	"slices"

	"lostreply/harness/history"
	"lostreply/harness/internal/entity"
	"lostreply/harness/internal/items"
	"lostreply/harness/scenario"
)

// This file drafts the searches for the kinds that change what a payment or a subscription should lead to.

const declinedKind = "declined"

// payment drafts the search in which the card is declined, or the buyer pays and never returns to the shop.
func (d *drafter) payment() (*file, string) {
	r, steps := d.first, d.job.steps(d.System, 1)
	var charge quantity // the last, as a capture follows its authorization
	for _, q := range d.own(r) {
		if call, _ := d.System.Call(q.group); q.measure == calls && takesMoney(call) && !d.isRoutine(q) {
			charge = q
		}
	}
	if charge.group == "" {
		return nil, ""
	}
	kinds := kindsOf(d.faultsIn(r, steps, declinedKind, "no-return"))
	f := &file{
		title: "the " + d.job.description() + " is done if it is paid, and only then", steps: steps,
		faults: scenario.Search{Only: names(kinds...)}, checks: d.done(r, true),
	}
	if len(kinds) == 0 {
		return nil, ""
	}
	if !slices.Contains(kinds, declinedKind) {
		return f, ""
	}
	since := r.markBefore(r.effectsOf(charge.group)[int(r.prepared().value(charge))])
	// A decline may well cause an email or a row in a log, so those count only if nothing else tells the outcomes apart.
	traces := items.Without(d.traces(r, since), func(q quantity) bool {
		return q.measure == calls || d.isRoutine(q) || r.onlyRecordsWebhooks(q)
	})
	if states := items.Filter(traces, func(q quantity) bool { return len(q.columns()) > 0 }); len(states) > 0 {
		traces = states
	}
	unpaid := []check{faultIs(declinedKind, "the card is declined")}
	unpaid = append(unpaid, d.undone(r, since, append([]quantity{charge}, traces...))...)
	f.checks, f.outcomes = nil, []outcome{
		{name: "unpaid", checks: unpaid, comment: "delete the states that a declined payment reaches too"},
		{name: "paid", checks: f.checks},
	}
	return f, ""
}

// onlyRecordsWebhooks reports whether a quantity counts new records that have the ID of a webhook, and no amount. A
// decline has webhooks too, which the program records and handles in the same way.
func (r *run) onlyRecordsWebhooks(q quantity) bool {
	isEvent := func(value string) bool {
		return r.Any(func(op *history.Operation) bool { return op.Webhook != nil && op.Webhook.ID == value })
	}
	isOther := func(e *entity.Entity) bool {
		return !e.Added || !slices.ContainsFunc(slices.Collect(maps.Values(e.States[0])), isEvent)
	}
	hasAmount := slices.ContainsFunc(q.columns(), func(column string) bool { return isNumber(q.state[column]) })
	return !hasAmount && !slices.ContainsFunc(r.groups[q.group], isOther)
}

// subscription drafts the search in which Stripe renews the subscription that the job starts, or ends it.
func (d *drafter) subscription() (*file, string) {
	const kind = "stripe"
	r, steps := d.first, d.job.steps(d.System, 1)
	at := slices.IndexFunc(r.Operations, func(op *history.Operation) bool {
		return op.Call != nil && op.Call.Subscription != nil && op.Request.Sequence > r.Marked(PreparedMark).After
	})
	if at < 0 || len(d.faultsIn(r, steps, kind)) == 0 {
		return nil, ""
	}
	granted := d.granted(r, r.markBefore(r.Operations[at]))
	if len(granted) == 0 {
		return nil, "no state in your data shows that the subscription is active"
	}
	const hasEnded = "select count(*) as ended from requests where event = 'customer.subscription.deleted' having "
	active := outcome{
		name:   "active",
		checks: []check{{Title: "Stripe has not ended it", Of: "select 1", Never: hasEnded + "ended"}},
	}
	ended := outcome{
		name: "ended", comment: "delete the states that outlast a subscription",
		checks: []check{{Title: "Stripe has ended it", Of: "select 1", Never: hasEnded + "not ended"}},
	}
	for _, q := range granted {
		active.checks = append(active.checks, d.check(q, atLeast(r.value(q)), ""))
		ended.checks = append(ended.checks, d.check(q, atMost(r.prepared().value(q)), ""))
	}
	return &file{
		title: "the subscription of the " + d.job.description() + " counts while it is paid, and no longer", steps: steps,
		faults: scenario.Search{Only: names(kind)}, outcomes: []outcome{active, ended},
	}, ""
}

// granted returns the states that show an active subscription, which begins after a mark: a word that an existing row
// gets, such as the name of a plan, or Stripe's own status in a new row.
func (d *drafter) granted(r *run, since history.Step) (all []quantity) {
	for _, q := range d.quantities(r, since) {
		for _, e := range r.selected(q.group, q.state) {
			own := e.Since(since)
			for _, column := range q.columns() {
				value := q.state[column]
				state := quantity{measure: inState, group: q.group, state: entity.State{column: value}}
				isActive := value == "active" || value == "trialing"
				isGranted := own != nil && !own.Added && stateWord.MatchString(value) && own.States[0][column] != value
				if (isActive || isGranted) && !d.isRoutine(state) {
					all = withQuantity(all, state)
				}
			}
		}
	}
	return all
}
