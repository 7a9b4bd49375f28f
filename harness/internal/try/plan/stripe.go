package plan

import (
	"cmp"
	"slices"
	"time"

	"lostreply/fakes/stripe"
	"lostreply/harness/history"
	"lostreply/harness/internal/items"
	"lostreply/harness/internal/oracle"
	"lostreply/harness/internal/planner"
	"lostreply/harness/internal/runner/step"
	"lostreply/harness/scenario"
)

// This file defines the jobs that Stripe initiates. If the user's job starts a subscription, Stripe renews it a month
// later and sends webhooks. The renewal is modeled as a successor job whose steps are Job.Acts.

// StripeJobsAfter returns the jobs that Stripe can initiate after j: renewals and a cancellation if the baseline starts
// a subscription, or a refund if it makes a payment. Each job is listed after its predecessor.
func StripeJobsAfter(j Job, e oracle.CalibrationData) (all []Job) {
	own := planner.AfterPreparation(e.Baseline)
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
	case !j.IsAdded() || !planner.HasStripeWebhooks(own):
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

// IsStripeJob reports whether Stripe initiates the job, as it does a renewal or a refund.
func (j Job) IsStripeJob() bool { return len(j.Acts) > 0 }

// InvolvesStripe reports whether the fault is a subscription check, or involves a job that Stripe initiates.
func (p Planned) InvolvesStripe() bool {
	isInStripesJob := p.of != nil && p.of.Job.IsStripeJob()
	return p.RunKind.IsAboutSubscription() || p.pairsWithStripe || isInStripesJob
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
		s.Act(act, action == step.Reverse || withholdsLast && isLast)
		if action == step.Repeat {
			s.AwaitQuiescence()
		}
		if action != "" {
			s.Webhooks(action)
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
	all := items.Without(pl.Baseline().Steps, isNoAct)
	return all[max(0, len(all)-len(pl.Job.Acts)):]
}

// eventsByAct counts the baseline's webhook deliveries after each action that Stripe takes in the job (Job.Acts), such
// as ending a billing period.
func (pl *Plan) eventsByAct() []int {
	counts, acts := make([]int, len(pl.Job.Acts)), pl.ownActs()
	for _, op := range planner.Deliveries(pl.Baseline()) {
		isLater := func(s history.Step) bool { return s.After >= op.Request.Sequence }
		if before := len(items.Without(acts, isLater)); before > 0 {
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
	return slices.ContainsFunc(pl.Points, func(p Point) bool { return !p.Routine && !p.IsRead() })
}

// HandledWebhooks maps each webhook type in the baseline to whether it caused a change. A change counts if the handler
// makes it, or if it follows soon, before the next webhook, and is neither part of a client request nor routine
// background work.
func (pl *Plan) HandledWebhooks() map[string]bool {
	types, anyway := map[string]bool{}, map[string]bool{}
	for _, each := range planner.ChangesOf(pl.Calibration.Restart, pl.Heartbeats) {
		anyway[each.Shape] = true
	}
	own := planner.AfterPreparation(pl.Baseline())
	deliveries, changes := planner.Deliveries(own), planner.ChangesOf(pl.Job.UnderTest(own), pl.Heartbeats)
	for i, d := range deliveries {
		types[d.Webhook.Type] = types[d.Webhook.Type] || slices.ContainsFunc(changes, func(c planner.Change) bool {
			_, isForClient := planner.CauseOf(c.Operation, pl.Requests)
			isBeforeNext := i+1 == len(deliveries) || c.ID < deliveries[i+1].ID
			follows := c.ID > d.ID && isBeforeNext && c.Request.Time-d.Request.Time < step.FirstQuiet
			hasOtherCause := isForClient || anyway[c.Shape]
			return history.IsServing(c.Operation, d) || follows && !hasOtherCause
		})
	}
	return types
}

// OpenPunctual appends steps that run the job and two successful renewals. It is the reference for the run in which the
// second renewal is paid only on retry.
func (s *Script) OpenPunctual() {
	s.OpenAndAct(stripe.EndPeriod)
	s.EndSubscription(stripe.EndPeriod)
}

func hasCommand(pl *Plan, _ Point) bool { return pl.Job.Command != "" }

// mayLeaveSubscription selects a job that runs while a subscription already exists, or that starts a second one.
func mayLeaveSubscription(pl *Plan, _ Point) bool {
	all := len(pl.Baseline().Subscriptions())
	return all > 1 || all > len(planner.AfterPreparation(pl.Baseline()).Subscriptions())
}

// subscribeAgain cancels the subscription, repeats the job for the same customer two days later, and lets the old
// subscription end. The delay keeps the new subscription from renewing during the run, because those webhooks would
// restore the customer's access and hide the bug.
func subscribeAgain(s *Script, _ Point) {
	s.OpenAndAct(stripe.Cancel)
	s.AwaitQuiescence()
	s.Pause(48 * time.Hour)
	s.AwaitQuiescence()
	again := s.sender(1)
	again.As = scenario.Names{text(s.Job.worker() + "-again")}
	s.Add("start", again)
	s.letFinish(s.Job)
	s.EndSubscription(stripe.EndPeriod)
}
