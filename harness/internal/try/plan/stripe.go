package plan

import (
	"cmp"
	"slices"
	"time"

	"lostreply/fakes/stripe"
	"lostreply/harness/history"
	"lostreply/harness/internal/oracle"
	"lostreply/harness/internal/runner/step"
	"lostreply/harness/scenario"
)

// This file defines the jobs that Stripe initiates. If the user's job starts a subscription, Stripe renews it a month
// later and sends webhooks. The renewal is modeled as a successor job whose steps are Job.Acts.

// StripeJobsAfter returns the jobs that Stripe can initiate after j: renewals and a cancellation if the baseline starts
// a subscription, or a refund if it makes a payment. Each job is listed after its predecessor.
func StripeJobsAfter(j Job, e oracle.CalibrationData) (all []Job) {
	own := AfterPreparation(e.Baseline)
	prefix := cmp.Or(j.Prefix("-"), scenario.StripeName+"-")
	add := func(name string, after Job, interleaves bool, acts ...stripe.Act) Job {
		next := Job{
			Name:        prefix + name,
			Noun:        "job",
			Database:    j.Database,
			Acts:        acts,
			Interleaves: interleaves,
			Workers:     j.Workers,
			Servers:     j.Servers,
			Requests:    j.Requests,
			IsInChain:   j.IsInChain,
			After:       append(slices.Clone(after.After), after.Named()),
		}
		all = append(all, next)
		return next
	}
	isCharge := func(op *history.Operation) bool {
		takesMoney := slices.ContainsFunc(e.Known.Charging, op.Has) && !slices.ContainsFunc(e.Known.Reserving, op.Has)
		return op.Call.Accepted && (takesMoney || op.Call.ByService)
	}
	switch subscriptions := own.Subscriptions(); {
	case !j.IsAdded() || !hasStripeWebhooks(own):
	case len(subscriptions) > 0:
		paid, hasTrial := j, subscriptions[0].HasTrial
		if hasTrial {
			paid = add("trial-end", j, true, stripe.EndPeriod)
		}
		add("renewal", paid, !hasTrial, stripe.EndPeriod)
		// The decline is a separate job. Otherwise the retry's webhooks could repair, and so hide, a state that was
		// wrong for days.
		declined := add("declined-renewal", paid, false, stripe.FailRenewal)
		add("late-renewal", declined, false, stripe.PayRetry)
		add("failed-renewal", declined, false, stripe.FailRetries)
		add("cancellation", j, true, stripe.Cancel, stripe.EndPeriod)
	case slices.ContainsFunc(own.Calls(scenario.StripeName), isCharge):
		add("refund", j, false, stripe.Refund)
	}
	return all
}

func hasStripeWebhooks(h history.History) bool {
	calls := h.Calls(scenario.StripeName)
	return len(calls) > 0 && HasWebhooksFrom(calls[0].Server, h)
}

// IsStripeJob reports whether Stripe initiates the job, as it does a renewal or a refund.
func (j Job) IsStripeJob() bool { return len(j.Acts) > 0 }

// InvolvesStripe reports whether the fault is a subscription check, or involves a job that Stripe initiates.
func (p Planned) InvolvesStripe() bool {
	isInStripesJob := p.of != nil && p.of.Job.IsStripeJob()
	return p.RunKind.IsAboutSubscription() || p.pairsWithStripe || isInStripesJob
}

func (s *Script) act(act stripe.Act, withhold bool) {
	s.Add(history.StripeStep, &step.Stripe{Action: string(act), Withhold: withhold})
}

// addActs appends a step for each action that Stripe takes in job j, such as ending a billing period. If withholdsLast
// is true, the webhooks of the last action are not delivered yet.
func (s *Script) addActs(j Job, withholdsLast bool) {
	for i, act := range j.Acts {
		action := ""
		if j.Name == s.Job.Name && s.onEvents != "" && j.events[i] > 0 {
			action = s.onEvents
		}
		if i > 0 {
			s.AwaitQuiescence()
		}
		isLast := i == len(j.Acts)-1
		s.act(act, action == step.Reverse || withholdsLast && isLast)
		if action == step.Repeat {
			s.AwaitQuiescence()
		}
		if action != "" {
			s.webhooks(action)
		}
	}
}

// OpenUnpaid appends the steps that start the workers and submit one job. If Stripe initiates the job, as it does a
// renewal, the customer's card is declined.
func (s *Script) OpenUnpaid() {
	if slices.Contains(s.Job.Acts, stripe.PayRetry) {
		s.Job.Acts = []stripe.Act{stripe.FailRetries}
	} else if s.Job.IsStripeJob() {
		s.Job.Acts = []stripe.Act{stripe.FailRenewal}
	}
	s.Open(1)
}

// ownActs returns the baseline steps in which Stripe acted for this job, such as by ending a billing period. It
// excludes the steps of prerequisite jobs.
func (pl *Plan) ownActs() []history.Step {
	isNoAct := func(s history.Step) bool { return s.Kind != history.StripeStep }
	all := slices.DeleteFunc(slices.Clone(pl.Baseline().Steps), isNoAct)
	return all[max(0, len(all)-len(pl.Job.Acts)):]
}

// eventsByAct counts the baseline's webhook deliveries after each action that Stripe takes in the job (Job.Acts), such
// as ending a billing period.
func (pl *Plan) eventsByAct() []int {
	counts, acts := make([]int, len(pl.Job.Acts)), pl.ownActs()
	for _, op := range Deliveries(pl.Baseline()) {
		isLater := func(s history.Step) bool { return s.After >= op.Request.Sequence }
		if before := len(slices.DeleteFunc(slices.Clone(acts), isLater)); before > 0 {
			counts[before-1]++
		}
	}
	return counts
}

func (pl *Plan) followsLastAct(p Point) bool {
	acts := pl.ownActs()
	return p.Request.Sequence > acts[len(acts)-1].After
}

// HasWork reports whether the job causes any write, or any call with a side effect.
func (pl *Plan) HasWork() bool {
	return slices.ContainsFunc(pl.Points, func(p Point) bool { return !p.Routine && !p.isRead() })
}

// HandledWebhooks maps each webhook type in the baseline to whether it caused a change. A change counts if the handler
// makes it, or if it follows soon, before the next webhook, and is neither part of a client request nor routine
// background work.
func (pl *Plan) HandledWebhooks() map[string]bool {
	types, anyway := map[string]bool{}, map[string]bool{}
	for _, each := range ChangesOf(pl.Calibration.Restart, pl.Heartbeats) {
		anyway[each.Shape] = true
	}
	own := AfterPreparation(pl.Baseline())
	deliveries, changes := Deliveries(own), ChangesOf(pl.Job.UnderTest(own), pl.Heartbeats)
	for i, d := range deliveries {
		types[d.Webhook.Type] = types[d.Webhook.Type] || slices.ContainsFunc(changes, func(c Change) bool {
			_, isForClient := CauseOf(c.Operation, pl.Requests)
			isBeforeNext := i+1 == len(deliveries) || c.ID < deliveries[i+1].ID
			follows := c.ID > d.ID && isBeforeNext && c.Request.Time-d.Request.Time < step.FirstQuiet
			hasOtherCause := isForClient || anyway[c.Shape]
			return history.IsServing(c.Operation, d) || follows && !hasOtherCause
		})
	}
	return types
}

// Subscription checks. They inject no failure, but take a subscription through its life cycle to find out whether the
// application's state diverges from Stripe's.
var (
	billsAfterJob = Fault{
		FaultID: "subscription-billed", Name: Stripe,
		at:          atSubscription,
		needs:       mayLeaveSubscription,
		end:         lifeOfSubscription(oracle.Billed, func(s *Script) { s.openAndAct(stripe.EndPeriod) }),
		Description: "end of a billing period after the job",
		typicalBug:  "deletes the account while Stripe keeps billing",
	}
	endsByCancellation = Fault{
		FaultID: "subscription-cancelled", Name: Stripe,
		at:    atSubscription,
		needs: subscribes,
		end: lifeOfSubscription(oracle.Ended, func(s *Script) {
			s.openAndAct(stripe.Cancel)
			s.end(stripe.EndPeriod)
		}),
		Description: "cancellation of the subscription in the customer portal",
		typicalBug:  "the customer keeps access",
	}
	endsByDecline = Fault{
		FaultID: "subscription-unpaid", Name: Stripe,
		at:    atSubscription,
		needs: subscribes,
		end: lifeOfSubscription(oracle.Ended, func(s *Script) {
			s.openAndAct()
			s.end(stripe.FailRenewal, stripe.FailRetries)
		}),
		Description: "failed renewals until the subscription ends",
		typicalBug:  "the customer keeps access",
	}
	endsAfterResubscribing = Fault{
		FaultID: "subscription-replaced", Name: Stripe, scope: onlyInTry,
		at: atSubscription, needs: maySubscribeAgain,
		end:         lifeOfSubscription(oracle.Resubscribed, subscribeAgain),
		Description: "new subscription before the cancelled one ends",
		typicalBug:  "the end of the old subscription revokes access",
	}
	recovers = Fault{
		FaultID: "subscription-recovered", Name: Stripe,
		at: atSubscription, needs: subscribes,
		end: lifeOfSubscription(oracle.Recovered, func(s *Script) {
			s.openAndAct(stripe.EndPeriod) // a successful renewal first, to end any trial
			s.end(stripe.FailRenewal, stripe.PayRetry)
		}),
		Description: "failed renewal that is paid on retry",
		typicalBug:  "the customer does not regain access",
	}
)

func lifeOfSubscription(test oracle.RunKind, write func(*Script)) action {
	return action{func(s *Script, _ Point) { write(s) }, Traits{RunKind: test, NeedsClock: true}}
}

// OpenPunctual appends steps that run the job and two successful renewals. It is the reference for the run in which the
// second renewal is paid only on retry.
func (s *Script) OpenPunctual() {
	s.openAndAct(stripe.EndPeriod)
	s.end(stripe.EndPeriod)
}

// subscribes selects a job that starts the run's only subscription and receives webhooks. With a second subscription,
// the customer could legitimately keep access after the first one ends.
func subscribes(pl *Plan, _ Point) bool {
	own := AfterPreparation(pl.Baseline())
	return len(own.Subscriptions()) == 1 && len(pl.Baseline().Subscriptions()) == 1 && hasStripeWebhooks(own)
}

func maySubscribeAgain(pl *Plan, p Point) bool { return subscribes(pl, p) && pl.Job.Command != "" }

// mayLeaveSubscription selects a job that runs while a subscription already exists, or that starts a second one.
// The workload of a search may do anything after it has subscribed.
func mayLeaveSubscription(pl *Plan, _ Point) bool {
	all := len(pl.Baseline().Subscriptions())
	return pl.search != nil || all > 1 || all > len(AfterPreparation(pl.Baseline()).Subscriptions())
}

func (s *Script) openAndAct(acts ...stripe.Act) {
	s.Open(1)
	for _, act := range acts {
		s.AwaitQuiescence()
		s.act(act, false)
	}
}

// end appends history.EndingMark, followed by the Stripe actions that may end the subscription.
func (s *Script) end(acts ...stripe.Act) {
	s.AwaitQuiescence()
	s.mark(history.EndingMark)
	for i, act := range acts {
		if i > 0 {
			s.AwaitQuiescence()
		}
		s.act(act, false)
	}
}

// subscribeAgain cancels the subscription, repeats the job for the same customer two days later, and lets the old
// subscription end. The delay keeps the new subscription from renewing during the run, because those webhooks would
// restore the customer's access and hide the bug.
func subscribeAgain(s *Script) {
	s.openAndAct(stripe.Cancel)
	s.AwaitQuiescence()
	s.pause(48 * time.Hour)
	s.AwaitQuiescence()
	again := s.sender(1)
	again.As = scenario.Names{text(s.Job.worker() + "-again")}
	s.Add("start", again)
	s.letFinish(s.Job)
	s.end(stripe.EndPeriod)
}
