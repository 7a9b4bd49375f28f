package fakes

import (
	"cmp"
	"encoding/json"
	"fmt"
	"net/http"
	"time"

	"lostreply/harness/history"
	"lostreply/harness/scenario"
)

// This file has the buyer, who pays on Stripe's page or with Stripe.js, and cards that are declined.

// pageWaits is how long Checkout waits for the webhooks before it redirects: https://docs.stripe.com/checkout/fulfillment.
const pageWaits = 10 * time.Second

// firstCard says what becomes of the first card that a buyer enters.
type firstCard struct{ fails, withholds bool }

// visit lets the buyer of a worker pay, and sends them back to the shop. One whose card is declined goes back all the same.
func (s *Service) visit(op history.Operation, call call, isDeclined bool) (reply, acceptance) {
	s.mutex.Lock()
	defer s.mutex.Unlock()
	id := idOf(call)
	offer, exists := s.account.Offer(s.gate.Date(), id)
	back := reply{status: http.StatusOK, headers: map[string]string{}}
	if offer.Return != "" {
		back.status, back.headers["Location"] = http.StatusSeeOther, offer.Return
	}
	switch {
	case s.visited[op.WorkerID] == id:
		return back, acceptance{}
	case s.visited[op.WorkerID] != "":
		return refusal(http.StatusConflict, "a buyer pays only once in a job"), acceptance{}
	case !exists || !offer.IsOpen:
		return refusal(http.StatusNotFound, id+" is not open for payment"), acceptance{}
	}
	call.Fields, s.visited[op.WorkerID] = map[string]any{
		"amount":   json.Number(fmt.Sprint(offer.Amount)),
		"currency": cmp.Or(offer.Currency, "usd"),
	}, id
	if back.body = mustMarshal(call.Fields); isDeclined {
		if offer.Return == "" { // the buyer has stayed on the shop's own page
			s.account.Pay(id, true)
		}
		return back, acceptance{declined: true}
	}
	if s.firstCard.fails {
		s.account.Pay(id, true)
		s.sendEvents(op.ID, s.firstCard.withholds)
	}
	s.account.Pay(id, false)
	s.addEffect(op.ID, call)
	return back, acceptance{id: id}
}

// awaitWebhooks keeps the buyer on the page until each event of the payment has had its first attempt.
func (c *serviceCall) awaitWebhooks() {
	s := c.server.service
	isWaiting := func() bool {
		s.mutex.Lock()
		defer s.mutex.Unlock()
		return s.unanswered[c.op.ID] > 0 && !s.isBuyerHasty
	}
	for end := s.gate.Date().Add(pageWaits); isWaiting() && s.gate.Date().Before(end) && c.callerCtx.Err() == nil; {
		s.Outside.Time.Sleep(eventGap, c.callerCtx.Done())
	}
}

// HurryBuyers sends each buyer back to the shop without waiting for webhooks, from now on.
func (s *Service) HurryBuyers() {
	s.mutex.Lock()
	defer s.mutex.Unlock()
	s.isBuyerHasty = true
}

// DeclineFirstCard lets each further buyer pay only with a second card. With withhold, the events of the first wait for SendWebhooks.
func (s *Service) DeclineFirstCard(withhold bool) {
	s.mutex.Lock()
	defer s.mutex.Unlock()
	s.firstCard = firstCard{true, withhold}
}

// DelayBuyers makes each further buyer of PayFor wait for LetBuyersPay.
func (s *Service) DelayBuyers() {
	s.mutex.Lock()
	defer s.mutex.Unlock()
	s.isBuyerLate = true
}

// LetBuyersPay ends DelayBuyers, and reports whether a buyer has waited.
func (s *Service) LetBuyersPay() bool {
	s.mutex.Lock()
	waiting := s.lateBuyers
	s.isBuyerLate, s.lateBuyers = false, nil
	s.mutex.Unlock()
	for _, pay := range waiting {
		pay()
	}
	return len(waiting) > 0
}

// PayFor lets the buyer of a client that has ended pay the offer that a text names, as a browser would with the shop's last
// reply. It does nothing if that buyer has been at the page, or if the program would not hear of it. It does of a reservation, which
// it must capture.
func (s *Server) PayFor(text string) {
	service := s.service
	if service == nil || !service.isStripe {
		return
	}
	service.mutex.Lock()
	id := service.account.OfferIn(s.gate.Date(), text)
	offer, _ := service.account.Offer(s.gate.Date(), id)
	pays := id != "" && service.visited[s.id] == "" && (len(service.endpointsFor("")) > 0 || offer.IsReservation)
	if pays && service.isBuyerLate {
		pays, service.lateBuyers = false, append(service.lateBuyers, func() { s.pay(id) })
	}
	service.mutex.Unlock()
	if pays {
		s.pay(id)
	}
}

func (s *Server) pay(id string) {
	c := &serviceCall{gatedCall: gatedCall{server: s}, call: s.service.ownCall(scenario.BuyCall, id)}
	c.call.Fields = map[string]any{"id": id}
	op := s.operationOf(c.call)
	op.Observed = true
	c.op, c.entry = s.service.arrive(op, c.call)
	c.noteOutcome(history.Replied, c.carryOut().status)
	s.gate.Observe(c.op)
}

// Decline declines the next calls with a name, a number of times.
func (s *Service) Decline(call string, times int) {
	s.mutex.Lock()
	defer s.mutex.Unlock()
	s.declines[call] = times
}

// isDeclined reports whether a call is declined, and counts it. The repeat of a call that has succeeded is not.
func (s *Service) isDeclined(call call) bool {
	s.mutex.Lock()
	defer s.mutex.Unlock()
	if _, isReplay := s.acceptances[call.Key]; isReplay || s.declines[call.Name] == 0 {
		return false
	}
	s.declines[call.Name]--
	return true
}
