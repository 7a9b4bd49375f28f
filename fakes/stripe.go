package fakes

import (
	"cmp"
	"net/http"
	"time"

	"lostreply/fakes/provider"
	"lostreply/fakes/stripe"
	"lostreply/harness/history"
	"lostreply/harness/scenario"
)

// This file adapts a stripe.Account, and adds what only Stripe has: subscriptions.

// stripeAccount implements account.
type stripeAccount struct {
	*stripe.Account
	service *Service
}

func (a stripeAccount) execute(now time.Time, call call, isDeclined bool) provider.Result {
	s := a.service
	request := stripe.Request{
		Method:     call.method,
		Path:       call.path,
		Fields:     call.sent,
		Version:    call.version,
		Key:        call.Key,
		IsDeclined: isDeclined,
	}
	if answer := call.definition.Answer; s.placeholdersFor(call, acceptance{}).fieldsOf(answer) != nil {
		request.Answer = func(id string) map[string]any { return s.placeholdersFor(call, acceptance{id: id}).fieldsOf(answer) }
	}
	result, err := a.Do(now, request)
	if err != nil {
		isDeclined := err.Status == http.StatusPaymentRequired
		return provider.Result{Refusal: err.Status, Body: string(err.Body()), IsDeclined: isDeclined}
	}
	return provider.Result{
		Body: result.Fields, ID: result.ID, IsGuess: result.IsGuess, IsRepeat: result.IsRepeat,
		Location: result.Location,
	}
}

// Events implements account.
func (a stripeAccount) Events() (all []provider.Event) {
	for _, event := range a.Account.Events() {
		message := func(version string) provider.Message { return provider.Message{Body: event.Body(version)} }
		all = append(all, provider.Event{ID: event.ID, Type: event.Type, Created: event.Created, Message: message})
	}
	return all
}

// Offer implements account.
func (a stripeAccount) Offer(now time.Time, id string) provider.Offer {
	offer, exists := a.Account.Offer(now, id)
	return provider.Offer{
		Call: scenario.BuyCall, Sum: history.Money{Amount: offer.Amount, Currency: cmp.Or(offer.Currency, "usd")},
		Return: offer.Return, IsOpen: exists && offer.IsOpen, NeedsCapture: offer.IsReservation,
		IgnoresLeaving: offer.Return != "", // on the shop's own page, the buyer has submitted the card
	}
}

// Pay implements account.
func (a stripeAccount) Pay(id string, isDeclined bool) provider.Result {
	a.Account.Pay(id, isDeclined)
	return provider.Result{ID: id}
}

// registeredEndpoints returns the endpoints that programs have registered through the API. The caller holds the mutex.
func (s *Service) registeredEndpoints() []stripe.Endpoint {
	if s.stripe == nil {
		return nil
	}
	return s.stripe.Endpoints()
}

// startedSubscription returns the last subscription since the previous call, or nil. The caller holds the mutex.
func (s *Service) startedSubscription() (started *history.Subscription) {
	if s.stripe == nil {
		return nil
	}
	for _, each := range s.stripe.Subscriptions() {
		started = &history.Subscription{ID: each.ID, Customer: each.Customer}
	}
	return started
}

func (s *Service) recordBills() {
	if s.stripe == nil {
		return
	}
	s.mutex.Lock()
	bills := s.stripe.Bills()
	s.mutex.Unlock()
	for _, each := range bills {
		s.recordBill(each)
	}
}

// recordBill adds a charge that Stripe has made by itself to the history.
func (s *Service) recordBill(bill stripe.Bill) {
	call := s.ownCall(scenario.BillCall, bill.Invoice)
	call.Fields = objectIn(mustMarshal(history.Bill{
		Money:        history.Money{Amount: bill.Amount, Currency: bill.Currency},
		Subscription: bill.Subscription, Customer: bill.Customer, Email: bill.Email,
		Prices: bill.Prices, Metadata: bill.Metadata,
	}))
	call.ByService, call.Accepted = true, true
	call.ID, call.Ref = bill.Invoice, bill.Invoice
	call.Reply = string(mustMarshal(call.Fields))
	call.Outcome, call.Status = history.Replied, http.StatusOK
	op := (&Server{service: s, id: history.WorkerID{Worker: s.displayName, Incarnation: 1}}).operationOf(call)
	op.Observed = true
	op, _ = s.arrive(op, call)
	s.gate.Observe(op)
	s.mutex.Lock()
	defer s.mutex.Unlock()
	s.addEffect(op.ID, call)
}

// Act triggers something on Stripe's side, such as a subscription renewal. It calls pass to advance the clock by the
// time that this takes. It returns an error if pass fails or a precondition is missing, such as a subscription to renew.
func (s *Service) Act(act stripe.Act, pass func(time.Duration) error) (err error) {
	var until time.Time
	s.change(0, func() {
		s.mutex.Lock()
		defer s.mutex.Unlock()
		until, err = s.stripe.Begin(s.gate.Date(), act)
	})
	if length := until.Sub(s.gate.Date()); err == nil && length > 0 {
		err = pass(length.Round(time.Second))
	}
	s.change(0, func() {}) // the billing timer may not have fired yet
	return err
}
