package plan

import (
	"cmp"
	"fmt"
	"net/http"
	"slices"
	"time"

	"lostreply/harness/history"
	"lostreply/harness/internal/items"
	"lostreply/harness/internal/runner/step"
	"lostreply/harness/scenario"
	"lostreply/harness/scenario/yaml"
)

// This file defines the injection points and actions of the payment faults, which involve buyers, cards and webhooks.

// Webhook and buyer actions that run while an injection point is held.
var (
	webhooksCome     = action{write: advanceBy(webhookTime)}
	lateWebhooksCome = action{sendWithheld, traits{rival: sameWork, passesTime: true}}
	duplicateWebhook = action{whileHeld(step.Repeat), traits{rival: sameWork, sendsRequest: true}}
	buyerReturns     = action{whileHeld(step.Overtake), traits{rival: sameWork, sendsRequest: true}}
	buyerLeaves      = action{write: leave}
	hoursPass        = action{write: stayOnPage}
	cardDeclined     = action{write: declineCall}
)

// Payment actions that block no operation. Each places itself among the steps of the workload.
var (
	webhooksRepeat      = action{write: repeatWebhooks}
	webhooksReversed    = action{write: withholdWebhooks(0, step.Reverse)}
	webhooksLate        = action{write: withholdWebhooks(time.Hour, step.SendAll)}
	buyerDeclined       = action{write: declineBuyer}
	sessionExpires      = action{write: letExpire}
	buyerPaysLate       = action{write: payLate}
	secondCard          = action{write: paySecondCard(false)}
	secondCardReordered = action{write: paySecondCard(true)}
)

// webhookTime is long enough for a call's webhooks to be delivered, but shorter than common timeouts.
const webhookTime = 3 * time.Second

// buyerTime is how long a slow buyer takes to pay. It counts toward the virtual day of the settle step.
const buyerTime = 6 * time.Hour

// hasWebhooksFrom reports whether the service with this display name attempts any delivery in h.
func hasWebhooksFrom(server string, h history.History) bool {
	return slices.ContainsFunc(h.Deliveries(), func(op *history.Operation) bool { return op.Worker == server })
}

// deliveryOf returns the webhook delivery that caused op, or nil. That is the delivery that op's worker is handling
// (isHandled is then true), or else the last one between request and op.
func deliveryOf(
	op *history.Operation,
	request *ClientRequest,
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

// purchasePoint returns the injection point at the buyer's first payment. ok is false if there is none.
func (pl *Plan) purchasePoint() (p Point, ok bool) {
	own := pl.afterPreparation()
	op := own.Purchase()
	if op == nil {
		return p, false
	}
	return Point{
		Operation:  op,
		PointKind:  atBuyer,
		Event:      op.Names[0],
		provenance: provenance{Origin: op.Worker},
		Params:     faultParams{OfferLasts: offerLasts(own, op)},
	}, true
}

// isFirstCall selects the job's first call to each endpoint.
func isFirstCall(pl *Plan, p Point) bool {
	isEarlier := func(other Point) bool { return other.Event == p.Event && other.ID < p.ID }
	return !slices.ContainsFunc(pl.Changes, isEarlier)
}

// mayBeRejected selects the first call to each endpoint, and the second if a word tells it from the others. That one
// shows harm to the earlier items of a batch.
func mayBeRejected(pl *Plan, p Point) bool {
	earlier := items.Filter(pl.Changes, func(other Point) bool { return other.Event == p.Event && other.ID < p.ID })
	if len(earlier) == 1 {
		return !p.Call.ByBuyer && rejectsOneCall(pl, p).Params.Word != ""
	}
	return !p.Call.ByBuyer && len(earlier) == 0
}

func opensPage(_ *Plan, p Point) bool { return !p.Observed }

func getsExpiryWebhook(pl *Plan, p Point) bool {
	return p.Call.Status == http.StatusSeeOther && hasWebhooksFrom(p.Server, pl.History)
}

func paysInShop(_ *Plan, p Point) bool { return p.Observed }

func sendsWebhook(pl *Plan, p Point) bool {
	isCaused := func(op *history.Operation) bool { return op.Webhook.Cause == p.ID }
	return slices.ContainsFunc(pl.History.Deliveries(), isCaused)
}

func hasSeveralWebhooks(_ *Plan, p Point) bool { return p.Params.Webhooks > 1 }

// getsDeclineWebhook selects a payment page that reports a declined card, and lets the buyer try another.
func getsDeclineWebhook(pl *Plan, p Point) bool {
	page, _ := pl.scenario.System.Call(p.Event)
	service, _ := yaml.Get(pl.scenario.System.Services, p.To)
	decline := cmp.Or(page.Decline, service.Decline, &scenario.Refusal{})
	isReported := len(decline.Event) > 0 || len(decline.Creates.Entries) > 0
	return isReported && sendsWebhook(pl, p) && !p.Call.IsFree()
}

func isInWebhook(_ *Plan, p Point) bool { return p.InDelivery }

func keepsBuyerWaiting(pl *Plan, p Point) bool {
	page := pl.afterPreparation().Purchase()
	if !p.InDelivery || page == nil {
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
	deliveries := pl.afterPreparation().Deliveries()
	if !p.InDelivery {
		return p.InRequest && slices.ContainsFunc(deliveries, func(d *history.Operation) bool {
			canBeDelayed := pl.stepOf(d.Request.Sequence) >= pl.begins
			return canBeDelayed && d.Webhook.Cause != 0 && d.Webhook.Cause < p.ID
		})
	}
	isLaterRequest := func(r *ClientRequest) bool { return r.ID > p.ID && r.Reaches && r.To == p.Worker }
	return slices.ContainsFunc(pl.Requests, isLaterRequest)
}

// withoutWebhooks adjusts the occurrence number of p for a run in which no webhook has been delivered yet. For example,
// the third commit becomes the second if a webhook handler made one of the earlier two.
func withoutWebhooks(pl *Plan, p Point) Point {
	if p.InDelivery { // the request handler makes this write instead of the webhook handler
		p.IsMadeElsewhere = true
		return p
	}
	deliveries := pl.afterPreparation().Deliveries()
	for _, op := range pl.History.Of(p.WorkerID).Operations {
		isServing := func(d *history.Operation) bool { return history.IsServing(op, d) }
		if op.ID != p.ID && !op.Reply.Idle && slices.ContainsFunc(deliveries, isServing) {
			p.Postponed = append(p.Postponed, op.ID)
		}
	}
	return p
}

// sendWithheld withholds webhooks from the start of the job, and delivers them at the current step.
func sendWithheld(s *script, p Point) {
	s.insertFirst("webhooks", &step.Webhooks{Action: step.Withhold})
	toWebhooks(step.SendAll)(s, p)
}

// toWebhooks returns an action that adds a webhooks step, such as step.Repeat, and waits for the deliveries.
func toWebhooks(do string) func(*script, Point) {
	return func(s *script, _ Point) {
		s.webhooks(do)
		s.add("advance", &step.Advance{By: webhookTime})
	}
}

// whileHeld is like toWebhooks, and keeps a handler held until the requests that this causes are handled.
func whileHeld(do string) func(*script, Point) {
	return func(s *script, p Point) {
		s.giveHeadStart()
		s.webhooks(do)
		s.add("advance", &step.Advance{By: cmp.Or(s.shorterHold, webhookTime)})
		s.awaitRequests(p)
	}
}

func declineCall(s *script, p Point) { s.add("decline", &step.Decline{Call: text(p.Event)}) }

func declineBuyer(s *script, p Point) { s.openAfter("decline", &step.Decline{Call: text(p.Event)}) }

// passHours skips some time, and lets the workers run their overdue timers. A command that cron runs is one too.
func (s *script) passHours(length time.Duration) {
	s.awaitQuiescence()
	daemons, _ := supervised(s.steps)
	s.add("advance", &step.Advance{By: length, Coarse: true, Restart: daemons})
	s.awaitQuiescence()
}

// stayOnPage delays the payment on a hosted checkout page for hours, or until just before the session expires.
func stayOnPage(s *script, p Point) { s.passHours(p.Params.OfferLasts) }

// payLate delays, by hours, a payment that the buyer makes on the shop's own page.
func payLate(s *script, p Point) {
	s.openAfter(history.BuyerStep, &step.Buyer{Action: step.BuyerWaits})
	s.passHours(p.Params.OfferLasts)
	s.add(history.BuyerStep, &step.Buyer{Action: step.BuyerPays})
}

// offerLasts returns how long the buyer can delay a purchase: buyerTime, or less if the checkout session expires
// sooner.
func offerLasts(h history.History, purchase *history.Operation) time.Duration {
	left := purchase.Call.ExpiresIn
	for _, op := range h.Calls(purchase.To) { // the program may have chosen the expiry
		expires := history.DateOf(fmt.Sprint(op.Call.Fields["expires_at"]))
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
func paySecondCard(isLate bool) func(*script, Point) {
	return func(s *script, _ Point) {
		s.openAfter(history.BuyerStep, &step.Buyer{Action: step.SecondCard, Withhold: isLate})
		if isLate {
			s.awaitQuiescence()
			s.webhooks(step.SendAll)
		}
	}
}

func letExpire(s *script, p Point) {
	declineBuyer(s, p)
	s.awaitQuiescence()
	s.skip(24 * time.Hour)
}

// leave kills a client for good.
func leave(s *script, p Point) { s.add("kill", &step.Kill{Target: p.Target(), Final: true}) }

// awaitWebhooks adds the steps during which the webhooks at p are sent.
func (s *script) awaitWebhooks(p Point) {
	if p.Params.ComesLate {
		s.addAll(s.later)
		s.later = nil
		s.settleBriefly()
	}
	s.awaitQuiescence()
}

func repeatWebhooks(s *script, p Point) {
	s.open()
	s.awaitWebhooks(p)
	s.webhooks(step.Repeat)
	if s.window.from > 0 { // leaves out the webhooks before the point's window
		s.insertFirst(history.MarkStep, &step.Mark{As: text("counting")})
	}
}

// withholdWebhooks returns an action that runs the job without webhooks, and delivers them after delay.
func withholdWebhooks(delay time.Duration, do string) func(*script, Point) {
	return func(s *script, p Point) {
		s.openAfter("webhooks", &step.Webhooks{Action: step.Withhold})
		s.awaitWebhooks(p)
		if delay > 0 {
			s.passHours(delay)
		}
		s.webhooks(do)
	}
}

// afterPreparation returns the baseline without the operations that have completed before the scenario's `since`.
func (pl *Plan) afterPreparation() history.History {
	begins := pl.History.Marked(pl.scenario.Faults.Since.Value).After
	return pl.History.Where(func(op *history.Operation) bool {
		return begins == 0 || max(op.Request.Sequence, op.Reply.Sequence) > begins
	})
}

// mayBeWithheld is false if the steps would withhold a webhook for many hours.
func mayBeWithheld(_ *Plan, p Point) bool { return !p.comesEarly }
