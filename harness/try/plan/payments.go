package plan

import (
	"fmt"
	"net/http"
	"slices"
	"strings"
	"time"

	"lostreply/harness/history"
	"lostreply/harness/judge/core"
	"lostreply/harness/scenario"
	"lostreply/harness/step"
)

// This file has the points and the steps of the faults around a payment: its buyer, its card and its webhooks.

// webhookTime is enough for the events of a call to come, and shorter than timeouts are.
const webhookTime = 3 * time.Second

// buyerTime is how long a slow buyer takes to pay. The step settle counts that many hours as a part of its day.
const buyerTime = 6 * time.Hour

// Deliveries returns each attempt of a service to deliver a webhook.
func Deliveries(h history.History) []*history.Operation {
	return h.Where(func(op *history.Operation) bool { return op.Webhook != nil }).Operations
}

// Purchase returns the call with which a buyer pays, or nil.
func Purchase(h history.History) *history.Operation {
	return append(h.Where(func(op *history.Operation) bool { return op.Call != nil && op.Call.ByBuyer && op.Call.Accepted }).Operations, nil)[0]
}

// deliveryOf returns the webhook that has led to an operation, or nil: the one that its worker is handling, or else the last one
// since the job's request.
func deliveryOf(
	op *history.Operation,
	request *JobRequest,
	deliveries []*history.Operation,
) (cause *history.Operation, isHandled bool) {
	for _, each := range deliveries {
		if history.IsServing(op, each) {
			return each, true
		}
		if request != nil && each.ID > request.ID && each.ID < op.ID {
			cause = each
		}
	}
	return cause, false
}

func (pl *Plan) paymentPoints() (points []Point) {
	own := AfterPreparation(pl.Baseline())
	if op := Purchase(own); op != nil {
		p := Point{
			Operation:  op,
			Place:      atBuyer,
			Event:      op.Names[0],
			Origin:     op.Worker,
			stake:      money,
			offerLasts: offerLasts(own, op),
		}
		if p.reach(pl); len(pl.Job.After) > 0 {
			p.since = prepared
		}
		points = append(points, p)
	}
	if all := Deliveries(own); len(all) > 0 {
		points = append(points, Point{Operation: all[0], Place: atWebhooks, stake: money})
	}
	if len(pl.Baseline().Subscriptions()) > 0 {
		points = append(
			points,
			Point{
				Operation: &history.Operation{WorkerID: history.WorkerID{Worker: NameOf(pl.Job.Workers[0])}},
				Place:     atSubscription,
				stake:     money,
			},
		)
	}
	return points
}

// takesMoney selects the first of the calls that charge or reserve. At an unknown service, any call with an amount may.
func takesMoney(pl *Plan, p Point) bool {
	// A PUT or PATCH that the second job sends to the same URL only sets a value, such as a limit.
	setsValue := (p.Verb == http.MethodPut || p.Verb == http.MethodPatch) &&
		len(
			pl.Experiments.Two.Where(func(op *history.Operation) bool { return op.Command == p.Command }).Operations,
		) > 1
	return p.nth <= 1 && !p.Routine &&
		(slices.Contains(pl.Experiments.Known.Charging, p.Event) || !IsReadyMade(p.To) && !setsValue && pl.model().HasAmounts(p.Event))
}

func opensPage(_ *Plan, p Point) bool { return !p.Observed }

func hearsOfExpiry(pl *Plan, p Point) bool {
	return p.Call.Status == http.StatusSeeOther && len(Deliveries(pl.Baseline())) > 0
}

func paysInShop(_ *Plan, p Point) bool { return p.Observed }

func sendsWebhook(pl *Plan, p Point) bool {
	return slices.ContainsFunc(
		Deliveries(pl.Baseline()),
		func(op *history.Operation) bool { return op.Webhook.Cause == p.ID },
	)
}

func hasSeveralWebhooks(pl *Plan, _ Point) bool {
	return len(Deliveries(AfterPreparation(pl.Baseline()))) > 1
}

func hearsOfDecline(pl *Plan, p Point) bool {
	return sendsWebhook(pl, p) && !strings.Contains(p.Call.Reply, `"amount":0,`) // a trial charges no card
}

func mayMissRival(_ *Plan, p Point) bool { return p.inDelivery && (p.mayBeStale() || p.IsCall()) }

func keepsBuyerWaiting(pl *Plan, p Point) bool {
	page := Purchase(AfterPreparation(pl.Baseline()))
	return mayMissRival(pl, p) && page != nil && p.Request.Sequence < page.Reply.Sequence && p.ID > page.ID
}

func (s *Script) webhooks(action string) { s.Add("webhooks", &step.Webhooks{Action: action}) }

func decline(s *Script, p Point) {
	if p.Place == atBuyer {
		s.openAfter("decline", &step.Decline{Call: text(p.Event)})
		return
	}
	s.Add("decline", &step.Decline{Call: text(p.Event)})
	release(s, p)
}

// passHours lets time pass at once, and then lets each worker do what has come due. One that exits runs again, as by cron.
func (s *Script) passHours(length time.Duration) {
	s.Rest()
	s.pause(length)
	for _, worker := range s.Job.exiting {
		s.Add("wait", &step.Wait{Worker: scenario.Names{text(worker)}})
		s.Add("start", new(s.startOf(worker)))
	}
	s.Rest()
}

// payLate keeps the buyer from paying for hours, or until just before the offer expires.
func payLate(s *Script, p Point) {
	if !p.Observed {
		s.passHours(p.offerLasts)
		release(s, p)
		return
	}
	s.openAfter(history.StripeStep, &step.Stripe{Action: step.BuyerWaits})
	s.passHours(p.offerLasts)
	s.Add(history.StripeStep, &step.Stripe{Action: step.BuyerPays})
}

// offerLasts returns buyerTime, or less if the program lets the offer of a purchase expire before that.
func offerLasts(h history.History, purchase *history.Operation) time.Duration {
	for _, op := range h.Calls(purchase.To) {
		if at := core.DateOf(fmt.Sprint(op.Call.Fields["expires_at"])); op.Call.ID == purchase.Call.ID && !at.IsZero() {
			return max(
				time.Minute,
				min(buyerTime, at.Sub(h.Start.Add(purchase.Request.Time)).Truncate(time.Minute)-time.Minute),
			)
		}
	}
	return buyerTime
}

// paySecondCard lets the buyer's first card fail. If isLate, the events of that come after all others.
func paySecondCard(isLate bool) func(*Script, Point) {
	return func(s *Script, _ Point) {
		if s.openAfter(history.StripeStep, &step.Stripe{Action: step.SecondCard, Withhold: isLate}); isLate {
			s.Rest()
			s.webhooks(step.SendAll)
		}
	}
}

func letExpire(s *Script, p Point) {
	decline(s, p)
	s.Rest()
	s.pause(24 * time.Hour)
}

func leave(s *Script, p Point) { s.Add("kill", &step.Kill{Target: target(p)}) }

func awaitWebhooks(s *Script, p Point) {
	s.Add("advance", &step.Advance{By: webhookTime})
	release(s, p)
}

// meanwhile does something to the webhooks while one of them is held.
func meanwhile(action string) func(*Script, Point) {
	return func(s *Script, p Point) {
		s.webhooks(action)
		awaitWebhooks(s, p)
	}
}

func repeatWebhooks(s *Script, _ Point) {
	s.onEvents = step.Repeat
	if s.Open(1); !s.Job.IsStripes() {
		s.Rest()
		s.webhooks(step.Repeat)
	}
}

// withholdWebhooks lets the job end without its webhooks, and sends them after a delay.
func withholdWebhooks(delay time.Duration, action string) func(*Script, Point) {
	return func(s *Script, _ Point) {
		if s.onEvents = action; s.Job.IsStripes() {
			s.Open(1)
			return
		}
		s.openAfter("webhooks", &step.Webhooks{Action: step.Withhold})
		if s.Rest(); delay > 0 {
			s.passHours(delay)
		}
		s.webhooks(action)
	}
}
