package plan

import (
	"net/http"
	"slices"
	"time"

	"lostreply/harness/history"
	"lostreply/harness/step"
)

// This file has the points and the steps of the faults around a payment: its buyer, its card and its webhooks.

// webhookTime is enough for the events of a call to come, and shorter than timeouts are.
const webhookTime = 2 * time.Second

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
func deliveryOf(op *history.Operation, request *JobRequest, deliveries []*history.Operation) (cause *history.Operation, isHandled bool) {
	for _, each := range deliveries {
		if IsServing(op, each) {
			return each, true
		}
		if request != nil && each.ID > request.ID && each.ID < op.ID {
			cause = each
		}
	}
	return cause, false
}

func (pl *Plan) paymentPoints() (points []Point) {
	if op := Purchase(pl.Baseline()); op != nil {
		p := Point{Operation: op, Place: atBuyer, Event: op.Names[0], Origin: op.Worker, stake: money}
		p.reach(pl)
		points = append(points, p)
	}
	if all := Deliveries(pl.Baseline()); len(all) > 0 {
		points = append(points, Point{Operation: all[0], Place: atWebhooks, stake: money})
	}
	return points
}

// takesMoney selects the first of the calls that charge or reserve. At an unknown service, any call with an amount may.
func takesMoney(pl *Plan, p Point) bool {
	call, _ := pl.Loaded().Call(p.Event)
	// A PUT or PATCH that the second job sends to the same URL only sets a value, such as a limit.
	setsValue := (p.Verb == http.MethodPut || p.Verb == http.MethodPatch) && len(pl.Experiments.Two.Where(func(op *history.Operation) bool { return op.Command == p.Command }).Operations) > 1
	return p.nth <= 1 && !p.Routine && (call.TakesMoney() || !IsReadyMade(p.To) && !setsValue && pl.model().HasAmounts(p.Event))
}

func opensPage(_ *Plan, p Point) bool { return !p.Observed }

func hearsOfExpiry(pl *Plan, p Point) bool {
	return p.Call.Status == http.StatusSeeOther && len(Deliveries(pl.Baseline())) > 0
}

func paysInShop(_ *Plan, p Point) bool { return p.Observed }

func sendsWebhook(pl *Plan, p Point) bool {
	return slices.ContainsFunc(Deliveries(pl.Baseline()), func(op *history.Operation) bool { return op.Webhook.Cause == p.ID })
}

func hasSeveralWebhooks(pl *Plan, _ Point) bool { return len(Deliveries(pl.Baseline())) > 1 }

func mayMissRival(_ *Plan, p Point) bool { return p.inDelivery && (p.mayBeStale() || p.IsCall()) }

func keepsBuyerWaiting(pl *Plan, p Point) bool {
	page := Purchase(pl.Baseline())
	return mayMissRival(pl, p) && page != nil && p.Request.Sequence < page.Reply.Sequence && p.ID > page.ID
}

func (s *Script) webhooks(action string) { s.Add("webhooks", &step.Webhooks{Action: action}) }

func decline(s *Script, p Point) {
	s.Add("decline", &step.Decline{Call: text(p.Event)})
	if p.Place == atBuyer {
		s.Open(1)
	} else {
		release(s, p)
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
	s.Open(1)
	s.Rest()
	s.webhooks(step.Repeat)
}

// withholdWebhooks lets the job end without its webhooks, and sends them after a delay.
func withholdWebhooks(delay time.Duration, action string) func(*Script, Point) {
	return func(s *Script, _ Point) {
		s.webhooks(step.Withhold)
		s.Open(1)
		if s.Rest(); delay > 0 {
			s.pause(delay)
			s.Rest()
		}
		s.webhooks(action)
	}
}
