package draft

import (
	"maps"
	"regexp"
	"slices"
	"strings"

	"lostreply/harness/history"
	"lostreply/harness/internal/entity"
	"lostreply/harness/internal/faultkind"
	"lostreply/harness/internal/items"
	"lostreply/harness/internal/search/plan"
	"lostreply/harness/scenario"
)

// This file drafts the searches for the kinds that change what a payment or a subscription should lead to.

// charge returns the calls with which the job takes money, or the zero quantity. Of several, it returns the last, as a capture
// follows its authorization.
func (d *drafter) charge() (last quantity) {
	for _, e := range d.first.Effects {
		q := quantity{measure: calls, group: e.Place + "." + e.Object}
		call, _ := d.System.Call(q.group)
		isCharge := e.Kind == history.CallEffect && call.Does.TakesMoney()
		if isCharge && !d.isRoutine(q) && d.isOwnCall(d.first, d.first.prepared(), q) {
			last = q
		}
	}
	return last
}

// payment drafts the search in which the card is declined, or the buyer pays late or never returns to the shop.
func (d *drafter) payment() (*file, string) {
	r, steps, charge := d.first, d.job.steps(d.System, 1), d.charge()
	kinds := kindsOf(d.faultsIn(r, steps, faultkind.DeclinedPayment, faultkind.BuyerNeverReturns, faultkind.LatePayment))
	f := &file{
		title: "the " + d.job.description() + " is done if it is paid, and only then", steps: steps,
		faults: scenario.Search{Only: names(kinds...)}, checks: d.done(r, true),
	}
	if len(kinds) == 0 {
		return nil, ""
	}
	unpaidKinds := items.Without(kinds, func(kind string) bool { return kind == faultkind.BuyerNeverReturns })
	if len(unpaidKinds) == 0 {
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
	unpaid := []check{faultIs("the card is declined, or the buyer is too late", unpaidKinds...)}
	unpaid = append(unpaid, d.undone(r, since, append([]quantity{charge}, traces...))...)
	f.checks, f.outcomes = nil, []outcome{
		{name: "unpaid", checks: unpaid, comment: "delete the states that a declined payment reaches too"},
		{name: "paid", checks: f.checks},
	}
	// A buyer who only approves, as at PayPal, pays nothing unless they return. The approval then must lead to nothing either.
	// Unlike `unpaid`, this covers what the program does before its charge, such as in the approval's webhook.
	if approval := d.approval(); approval != nil && slices.Contains(kinds, faultkind.BuyerNeverReturns) {
		approved := r.markBefore(approval)
		following := items.Without(d.traces(r, approved), func(q quantity) bool { return d.isRoutine(q) || r.logsEachWebhook(q) })
		checks := []check{faultIs("the buyer never returns", faultkind.BuyerNeverReturns)}
		f.outcomes = append(f.outcomes, outcome{
			name: "abandoned", comment: "delete the states that an approval alone reaches too",
			checks: append(checks, d.undone(r, approved, following)...),
		})
	}
	if refund, exists := d.refundOf(charge); exists && slices.Contains(kinds, faultkind.LatePayment) {
		refunded := []check{faultIs("the buyer is too late", faultkind.LatePayment)}
		for _, q := range []quantity{charge, refund} {
			refunded = append(refunded, d.check(q, exactly(r.prepared().value(q)+1), ""))
		}
		f.outcomes = append(f.outcomes, outcome{name: "refunded", checks: append(refunded, d.undone(r, since, traces)...)})
	}
	return f, ""
}

// approval returns the first call in which a buyer approves a payment that the program must still take, or nil.
func (d *drafter) approval() *history.Operation {
	for _, name := range d.System.CallNames() {
		call, _ := d.System.Call(name)
		if made := d.first.effectsOf(name); call.Does == scenario.DoesApprove && len(made) > 0 {
			return made[0]
		}
	}
	return nil
}

// reference matches a word that may be an ID from another system, such as pay_29QQoUBi66xm2f.
var reference = regexp.MustCompile(`[A-Za-z][\w-]{3,}\d[\w-]*`)

// reportsEventTwice guesses whether a request and the webhook after it tell the program the same news, as a buyer's
// callback and the provider do: both have the same reference, and the request creates no row that the webhook may need.
func (d *drafter) reportsEventTwice(r *run, steps []scenario.Step) bool {
	sendsWebhook := r.Any(func(op *history.Operation) bool { return op.Sent != nil && op.Sent.IsEvent })
	return sendsWebhook && slices.ContainsFunc(d.faultsIn(r, steps, faultkind.WebhookDuringRequest), func(f plan.Planned) bool {
		request := f.ClientRequest
		isInWebhook := func(word string) bool { return strings.Contains(request.Next.Sent.Body, word) }
		createsRow := func(e history.Effect) bool {
			return e.Before == nil && request.ID < e.Operation && e.Operation < request.Next.ID && e.Kind == history.RowEffect
		}
		return slices.ContainsFunc(reference.FindAllString(request.Sent.Body, -1), isInWebhook) &&
			!slices.ContainsFunc(r.Effects, createsRow)
	})
}

// refundOf returns the calls with which the service of a charge returns money, or false if it has none.
func (d *drafter) refundOf(charge quantity) (quantity, bool) {
	service, _, _ := strings.Cut(charge.group, ".")
	for _, name := range d.System.CallNames() {
		if call, _ := d.System.Call(name); strings.HasPrefix(name, service+".") && call.Does == scenario.DoesRefund {
			return quantity{measure: calls, group: name}, true
		}
	}
	return quantity{}, false
}

// onlyRecordsWebhooks reports whether a quantity counts new records that have the ID of a webhook, and no amount. A
// decline has webhooks too, which the program records and handles in the same way.
func (r *run) onlyRecordsWebhooks(q quantity) bool {
	isOther := func(e *entity.Entity) bool {
		return !e.Added || !slices.ContainsFunc(slices.Collect(maps.Values(e.States[0])), r.isEventID)
	}
	hasAmount := slices.ContainsFunc(q.columns(), func(column string) bool { return isNumber(q.state[column]) })
	return !hasAmount && !slices.ContainsFunc(r.groups[q.group], isOther)
}

// logsEachWebhook is like onlyRecordsWebhooks, but demands a record for each event. What a program saves for only some
// events, such as a licence, may have their IDs as its idempotency key.
func (r *run) logsEachWebhook(q quantity) bool {
	events := map[string]bool{}
	for _, op := range r.Operations {
		if op.Webhook != nil {
			events[op.Webhook.ID] = true
		}
	}
	return r.onlyRecordsWebhooks(q) && len(r.groups[q.group]) >= len(events)
}

func (r *run) isEventID(value string) bool {
	return r.Any(func(op *history.Operation) bool { return op.Webhook != nil && op.Webhook.ID == value })
}

// copiesWebhooks reports whether each record of a group is new, and has a webhook's whole body. A program may keep one
// for each delivery. What it does for a duplicate shows in its other data.
func (r *run) copiesWebhooks(group string) bool {
	isOther := func(e *entity.Entity) bool {
		for field, value := range e.States[0] {
			if e.Added && strings.Contains(field, ".") && r.isEventID(value) {
				return false
			}
		}
		return true
	}
	return len(r.groups[group]) > 0 && !slices.ContainsFunc(r.groups[group], isOther)
}

// subscription drafts the search in which Stripe renews the subscription that the job starts, or ends it.
func (d *drafter) subscription() (*file, string) {
	const kind = faultkind.SubscriptionChange
	r, steps := d.first, d.job.steps(d.System, 1)
	at := slices.IndexFunc(r.Operations, func(op *history.Operation) bool {
		return op.Call != nil && op.Call.Subscription != nil && op.Request.Sequence > r.Marked(PreparedMark).After
	})
	if at < 0 || len(d.faultsIn(r, steps, kind)) == 0 {
		return nil, ""
	}
	granted := d.granted(r, r.markBefore(r.Operations[at]))
	if len(granted) == 0 {
		return nil, "no state in your data shows that the subscription is active\nWrite its checks by hand: see docs/guides/STRIPE.md"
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
