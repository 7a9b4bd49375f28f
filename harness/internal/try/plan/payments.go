package plan

import (
	"cmp"
	"encoding/json"
	"fmt"
	"net/http"
	"slices"
	"time"

	"lostreply/harness/history"
	"lostreply/harness/internal/oracle"
	"lostreply/harness/internal/oracle/compare"
	"lostreply/harness/internal/runner/step"
	"lostreply/harness/scenario"
	"lostreply/harness/scenario/yaml"
)

// This file defines the injection points and actions of the payment faults, which involve buyers, cards and webhooks.

// Webhook and buyer actions that run while an injection point is held.
var (
	webhooksCome     = action{advanceBy(webhookTime), Traits{RunKind: oracle.AnyOrder, NeedsClock: true}}
	lateWebhooksCome = action{
		sendWithheld,
		Traits{Family: DuplicateWork, RunKind: oracle.AnyOrder, NeedsClock: true},
	}
	nextWebhookComes = action{
		func(s *Script, p Point) { s.Add("advance", &step.Advance{By: p.params.nextWebhookIn + webhookTime}) },
		Traits{Family: DuplicateWork, RunKind: oracle.AnyOrder, NeedsClock: true},
	}
	duplicateWebhook = action{toWebhooks(step.Repeat), Traits{Family: DuplicateWork}}
	buyerReturns     = action{toWebhooks(step.Overtake), Traits{Family: DuplicateWork, RunKind: oracle.AnyOrder}}
	buyerLeaves      = action{leave, Traits{Family: ClientDisconnect, RunKind: oracle.BuyerLeaves}}
	hoursPass        = action{stayOnPage, Traits{RunKind: oracle.LatePayment, NeedsClock: true}}
	cardDeclined     = action{declineCall, Traits{Family: Decline, RunKind: oracle.Decline}}
)

// Payment actions that block no operation (their Fault has no Phase). Each generates the whole scenario, including the
// job's submission.
var (
	webhooksRepeat   = action{write: repeatWebhooks}
	webhooksReversed = action{withholdWebhooks(0, step.Reverse), Traits{RunKind: oracle.AnyOrder}}
	webhooksLate     = action{
		withholdWebhooks(time.Hour, step.SendAll),
		Traits{RunKind: oracle.AnyOrder, NeedsClock: true},
	}
	buyerDeclined       = action{declineBuyer, Traits{Family: Decline, RunKind: oracle.Decline}}
	sessionExpires      = action{letExpire, Traits{Family: Decline, RunKind: oracle.Decline, NeedsClock: true}}
	buyerPaysLate       = action{payLate, Traits{RunKind: oracle.LatePayment, NeedsClock: true}}
	secondCard          = action{paySecondCard(false), Traits{RunKind: oracle.SecondCard}}
	secondCardReordered = action{paySecondCard(true), Traits{RunKind: oracle.AnyOrder}}
)

// webhookTime is long enough for a call's webhooks to be delivered, but shorter than common timeouts.
const webhookTime = 3 * time.Second

// buyerTime is how long a slow buyer takes to pay. It counts toward the virtual day of the settle step.
const buyerTime = 6 * time.Hour

// Deliveries returns every webhook delivery attempt in h.
func Deliveries(h history.History) []*history.Operation {
	return h.Where(func(op *history.Operation) bool { return op.Webhook != nil }).Operations
}

// HasWebhooksFrom reports whether the service with this display name attempts any delivery in h.
func HasWebhooksFrom(server string, h history.History) bool {
	return slices.ContainsFunc(Deliveries(h), func(op *history.Operation) bool { return op.Worker == server })
}

// Purchase returns the first accepted payment that a buyer makes in h, or nil if there is none.
func Purchase(h history.History) *history.Operation {
	for _, op := range h.Operations {
		if op.Call != nil && op.Call.ByBuyer && op.Call.Accepted {
			return op
		}
	}
	return nil
}

// deliveryOf returns the webhook delivery that caused op, or nil. That is the delivery that op's worker is handling
// (isHandled is then true), or else the last one between request and op.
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
			PointKind:  atBuyer,
			Address:    Address{Event: op.Names[0]},
			Provenance: Provenance{Origin: op.Worker},
			params:     faultParams{offerLasts: offerLasts(own, op)},
		}
		p.reach(pl)
		if pl.Job.HasPredecessor() {
			p.since = prepared
		}
		points = append(points, p)
	}
	if all := Deliveries(own); len(all) > 0 {
		points = append(points, Point{Operation: all[0], PointKind: atWebhooks})
	}
	if len(pl.Baseline().Subscriptions()) > 0 {
		points = append(points, pl.wholeJobPoint(atSubscription))
	}
	return points
}

// takesMoney selects the first call to each endpoint that charges or authorizes a payment. If it is unknown what a
// call does, an amount suffices.
func takesMoney(pl *Plan, p Point) bool {
	if p.Routine || !pl.isFirstOfItsName(p) {
		return false
	}
	// A PUT or PATCH that the second job sends to the same URL only sets a value, such as a limit.
	same := pl.Calibration.Two.Where(func(op *history.Operation) bool { return op.Command == p.Command })
	setsValue := (p.Verb == http.MethodPut || p.Verb == http.MethodPatch) && len(same.Operations) > 1
	call, _ := pl.Loaded().Call(p.Event)
	mayCharge := !call.IsBuiltIn && call.Does == "" && !setsValue && pl.model().HasAmounts(p.Event)
	return mayCharge || slices.Contains(pl.Calibration.Known.Charging, p.Event)
}

// isFirstOfItsName reports whether p is the job's first injection point with its event name.
func (pl *Plan) isFirstOfItsName(p Point) bool {
	isEarlier := func(other Point) bool { return other.Event == p.Event && other.ID < p.ID && !other.Routine }
	return !slices.ContainsFunc(pl.Points, isEarlier)
}

func opensPage(_ *Plan, p Point) bool { return !p.Observed }

func getsExpiryWebhook(pl *Plan, p Point) bool {
	return p.Call.Status == http.StatusSeeOther && HasWebhooksFrom(p.Server, pl.Baseline())
}

func paysInShop(_ *Plan, p Point) bool { return p.Observed }

func sendsWebhook(pl *Plan, p Point) bool {
	isCaused := func(op *history.Operation) bool { return op.Webhook.Cause == p.ID }
	return slices.ContainsFunc(Deliveries(pl.Baseline()), isCaused)
}

// mayBeWithheld is false if the steps of a search would withhold a webhook for many hours.
func mayBeWithheld(_ *Plan, p Point) bool { return !p.params.comesEarly }

func hasSeveralWebhooks(pl *Plan, p Point) bool {
	if pl.search != nil {
		return p.params.webhooks > 1 && mayBeWithheld(pl, p)
	}
	return len(Deliveries(AfterPreparation(pl.Baseline()))) > 1
}

// getsDeclineWebhook selects a payment page that reports a declined card, and lets the buyer try another.
func getsDeclineWebhook(pl *Plan, p Point) bool {
	page, _ := pl.Loaded().Call(p.Event)
	service, _ := yaml.Get(pl.Loaded().Services, p.To)
	decline := cmp.Or(page.Decline, service.Decline, &scenario.Refusal{})
	isReported := len(decline.Event) > 0 || len(decline.Creates.Entries) > 0
	return isReported && sendsWebhook(pl, p) && !IsFree(p.Operation)
}

// IsFree reports whether a buyer's purchase charges no card, as in a trial or when it only stores the card.
func IsFree(purchase *history.Operation) bool {
	var offer struct{ Amount *int }
	err := json.Unmarshal([]byte(purchase.Call.Reply), &offer)
	return err == nil && offer.Amount != nil && *offer.Amount == 0
}

func isInWebhook(_ *Plan, p Point) bool { return p.inDelivery }

// nextWebhookAfter returns the delivery that follows p, if p is work for an earlier one of the same service. That work
// may be in the handler, or in a task that runs right after it.
func (pl *Plan) nextWebhookAfter(p Point) *history.Operation {
	all := Deliveries(AfterPreparation(pl.Baseline()))
	next := slices.IndexFunc(all, func(d *history.Operation) bool { return d.ID > p.ID })
	if next < 1 || p.InRequest || p.Routine || all[next].Worker != all[next-1].Worker {
		return nil
	}
	followsSoon := p.inDelivery || p.Request.Time-all[next-1].Request.Time < webhookTime
	if !followsSoon || all[next].Request.Time-p.Request.Time > maxClientWait-webhookTime {
		return nil
	}
	return all[next]
}

func liesBetweenWebhooks(pl *Plan, p Point) bool { return pl.nextWebhookAfter(p) != nil }

// waitsForNextWebhook adjusts p, so that it is held until the next webhook has arrived.
func waitsForNextWebhook(pl *Plan, p Point) Point {
	p.params.nextWebhookIn = (pl.nextWebhookAfter(p).Request.Time - p.Request.Time).Truncate(time.Second)
	return p
}

func mayMissConcurrentWrite(pl *Plan, p Point) bool { return mayBeStale(pl, p) || p.IsCall() }

func keepsBuyerWaiting(pl *Plan, p Point) bool {
	page := Purchase(AfterPreparation(pl.Baseline()))
	if !p.inDelivery || page == nil {
		return false
	}
	return p.ID > page.ID && p.Request.Sequence < page.Reply.Sequence
}

// mayPrecedeWebhook selects a committed write after which a delayed webhook could arrive in the middle of a request.
//
// Writes of the webhook handler qualify too. Suppose that either the webhook or the buyer's request books a payment,
// whichever arrives first. The webhook does so in the baseline, but the request makes the same write once the webhook
// is delayed.
func mayPrecedeWebhook(pl *Plan, p Point) bool {
	deliveries := Deliveries(AfterPreparation(pl.Baseline()))
	if !p.inDelivery {
		return p.InRequest && slices.ContainsFunc(deliveries, func(d *history.Operation) bool {
			return d.Webhook.Cause != 0 && d.Webhook.Cause < p.ID
		})
	}
	isLaterRequest := func(r *JobRequest) bool { return r.ID > p.ID && r.reaches && r.To == p.Worker }
	return slices.ContainsFunc(pl.Requests, isLaterRequest)
}

// withoutWebhooks adjusts the occurrence number of p for a run in which no webhook has been delivered yet. For example,
// the third commit becomes the second if a webhook handler made one of the earlier two.
func withoutWebhooks(pl *Plan, p Point) Point {
	if p.inDelivery { // the request handler makes this write instead of the webhook handler
		return p
	}
	deliveries := Deliveries(AfterPreparation(pl.Baseline()))
	return pl.renumbered(p, func(op *history.Operation) bool {
		return slices.ContainsFunc(deliveries, func(d *history.Operation) bool { return history.IsServing(op, d) })
	})
}

// sendWithheld withholds webhooks from the start of the job, and delivers them at the current step.
func sendWithheld(s *Script, p Point) {
	s.insertBeforeJob(0, "webhooks", &step.Webhooks{Action: step.Withhold})
	toWebhooks(step.SendAll)(s, p)
}

func (s *Script) webhooks(do string) { s.Add("webhooks", &step.Webhooks{Action: do}) }

// toWebhooks returns an action that adds a webhooks step, such as step.Repeat, and waits for the deliveries.
func toWebhooks(do string) func(*Script, Point) {
	return func(s *Script, _ Point) {
		s.webhooks(do)
		s.Add("advance", &step.Advance{By: webhookTime})
	}
}

func declineCall(s *Script, p Point) { s.Add("decline", &step.Decline{Call: text(p.Event)}) }

func declineBuyer(s *Script, p Point) { s.openAfter("decline", &step.Decline{Call: text(p.Event)}) }

// passHours jumps the clock forward and lets the workers run their overdue timers. Workers that exit on their own are
// started again, as cron would do.
func (s *Script) passHours(length time.Duration) {
	s.AwaitQuiescence()
	s.pause(length)
	for _, worker := range s.Job.exiting {
		s.Add("wait", &step.Wait{Worker: scenario.Names{text(worker)}})
		s.Add("start", new(s.startOf(worker)))
	}
	s.AwaitQuiescence()
}

// stayOnPage delays the payment on a hosted checkout page for hours, or until just before the session expires.
func stayOnPage(s *Script, p Point) { s.passHours(p.params.offerLasts) }

// payLate delays, by hours, a payment that the buyer makes on the shop's own page.
func payLate(s *Script, p Point) {
	s.openAfter(history.BuyerStep, &step.Buyer{Action: step.BuyerWaits})
	s.passHours(p.params.offerLasts)
	s.Add(history.BuyerStep, &step.Buyer{Action: step.BuyerPays})
}

// offerLasts returns how long the buyer can delay a purchase: buyerTime, or less if the checkout session expires
// sooner.
func offerLasts(h history.History, purchase *history.Operation) time.Duration {
	left := purchase.Call.ExpiresIn
	for _, op := range h.Calls(purchase.To) { // the program may have chosen the expiry
		expires := compare.DateOf(fmt.Sprint(op.Call.Fields["expires_at"]))
		if left == 0 && op.Call.ID == purchase.Call.ID && !expires.IsZero() {
			left = expires.Sub(h.Start.Add(purchase.Request.Time))
		}
	}
	if left == 0 {
		return buyerTime
	}
	return max(time.Minute, min(buyerTime, left.Truncate(time.Minute)-time.Minute))
}

// paySecondCard returns an action in which the buyer's first card is declined and a second one succeeds. If isLate is
// true, the webhooks for the decline are delivered last.
func paySecondCard(isLate bool) func(*Script, Point) {
	return func(s *Script, _ Point) {
		s.openAfter(history.BuyerStep, &step.Buyer{Action: step.SecondCard, Withhold: isLate})
		if isLate {
			s.AwaitQuiescence()
			s.webhooks(step.SendAll)
		}
	}
}

func letExpire(s *Script, p Point) {
	declineBuyer(s, p)
	s.AwaitQuiescence()
	s.pause(24 * time.Hour)
}

// leave kills a client for good.
func leave(s *Script, p Point) {
	s.Add("kill", &step.Kill{Target: target(p), Final: s.Job.workload != nil})
}

// awaitWebhooks adds the steps during which the webhooks at p are sent.
func (s *Script) awaitWebhooks(p Point) {
	if p.params.comesLate {
		s.settle(&step.Settle{Briefly: true})
	}
	s.AwaitQuiescence()
}

func repeatWebhooks(s *Script, p Point) {
	s.onEvents = step.Repeat
	s.Open(1)
	if s.window.from > 0 { // leaves out the earlier webhooks
		s.insertBeforeJob(0, history.MarkStep, &step.Mark{As: text(counting)})
	}
	if !s.Job.IsStripeJob() {
		s.awaitWebhooks(p)
		s.webhooks(step.Repeat)
	}
}

// withholdWebhooks returns an action that runs the job without webhooks, and delivers them after delay.
func withholdWebhooks(delay time.Duration, do string) func(*Script, Point) {
	return func(s *Script, p Point) {
		s.onEvents = do
		if s.Job.IsStripeJob() {
			s.Open(1)
			return
		}
		s.openAfter("webhooks", &step.Webhooks{Action: step.Withhold})
		s.awaitWebhooks(p)
		if delay > 0 {
			s.passHours(delay)
		}
		s.webhooks(do)
	}
}
