package fakes

import (
	"net/http"
	"slices"
	"strings"
	"time"

	"lostreply/fakes/stripe"
	"lostreply/harness/history"
	"lostreply/harness/scenario"
)

// This file connects a stripe.Account with the run: its calls, its clock and its history.

// askStripe carries out a call, or returns its refusal. The caller holds the mutex.
func (s *Service) askStripe(call call, isDeclined bool) (*stripe.Reply, *reply) {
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
	result, err := s.account.Do(s.gate.Date(), request)
	if err != nil {
		return nil, &reply{status: err.Status, body: err.Body(), recalled: call.Kind == history.ReadCall}
	}
	return &result, nil
}

// change runs a function that may change objects, and sends their events. The cause is the ID of an operation, or 0. It returns
// the subscription that the function has started, or nil.
func (s *Service) change(cause int, do func()) (started *history.Subscription) {
	s.processing.Lock()
	defer s.processing.Unlock()
	if !s.isStripe {
		do()
		return nil
	}
	s.mutex.Lock()
	s.account.Advance(s.gate.Date())
	bills := s.account.Bills()
	s.sendEvents(0, s.withholdsActs)
	s.mutex.Unlock()
	for _, each := range bills {
		s.recordBill(each)
	}
	do()
	s.mutex.Lock()
	defer s.mutex.Unlock()
	s.sendEvents(cause, cause == 0 && s.withholdsActs)
	s.awaitBilling()
	for _, each := range s.account.Subscriptions() {
		started = &history.Subscription{ID: each.ID, Customer: each.Customer, HasTrial: each.HasTrial}
	}
	return started
}

// awaitBilling sets the alarm for the next thing that Stripe does by itself. The caller holds the mutex.
func (s *Service) awaitBilling() {
	if s.stopBilling != nil {
		s.stopBilling()
	}
	if !s.isStripe || s.Outside == nil || s.closed {
		return
	}
	if due, isDue := s.account.Due(); isDue {
		s.later(max(0, due.Sub(s.gate.Date())), func() { s.change(0, func() {}) })
		s.stopBilling, s.alarms = s.alarms[len(s.alarms)-1], s.alarms[:len(s.alarms)-1]
	}
}

// ownCall returns a call of Stripe's that no program makes. The value stands for the last part of its path.
func (s *Service) ownCall(name, value string) call {
	e := s.endpoints[slices.IndexFunc(s.endpoints, func(e endpoint) bool { return e.name == name })]
	_, paths := e.call.Method()
	c := newCall(e.method, paths[0][:strings.LastIndex(paths[0], "/")+1]+value)
	c.Name, c.definition, c.Kind = name, e.call, history.RequestCall
	return c
}

// recordBill adds a charge that Stripe has made by itself to the history.
func (s *Service) recordBill(bill stripe.Bill) {
	call := s.ownCall(scenario.BillCall, bill.Invoice)
	call.Fields = objectIn(mustMarshal(map[string]any{
		"amount":       bill.Amount,
		"currency":     bill.Currency,
		"subscription": bill.Subscription,
		"customer":     bill.Customer,
		"email":        bill.Email,
		"prices":       bill.Prices,
		"metadata":     bill.Metadata,
	}))
	call.ByService, call.Accepted, call.ID, call.Ref, call.Reply = true, true, bill.Invoice, bill.Invoice, string(
		mustMarshal(call.Fields),
	)
	call.Outcome, call.Status = history.Replied, http.StatusOK
	op := (&Server{service: s, id: history.WorkerID{Worker: s.displayName, Incarnation: 1}}).operationOf(call)
	op.Observed = true
	op, _ = s.arrive(op, call)
	s.gate.Observe(op)
	s.mutex.Lock()
	defer s.mutex.Unlock()
	s.addEffect(op.ID, call)
}

// lastOfAct covers the end of a period and its invoice. Earlier events are days older, so no later one can overtake them.
const lastOfAct = 2 * time.Hour

// Act lets something happen at Stripe. It calls pass with the time that this takes. With withhold, its last events wait for SendWebhooks.
// Its error is that of pass, or says what is lacking for the act.
func (s *Service) Act(act stripe.Act, withhold bool, pass func(time.Duration) error) (err error) {
	var until time.Time
	s.change(0, func() {
		s.mutex.Lock()
		defer s.mutex.Unlock()
		s.withholdsActs = withhold
		until, err = s.account.Begin(s.gate.Date(), act)
		s.withholdsFrom = until.Add(-lastOfAct)
	})
	if length := until.Sub(s.gate.Date()); err == nil && length > 0 {
		err = pass(length.Round(time.Second))
	}
	s.change(0, func() {}) // the alarm may not have rung yet
	s.mutex.Lock()
	defer s.mutex.Unlock()
	s.withholdsActs, s.withholdsFrom = false, time.Time{}
	return err
}

// StopBilling is stripe.Account.StopBilling. At any other service it does nothing.
func (s *Service) StopBilling() {
	s.mutex.Lock()
	defer s.mutex.Unlock()
	if s.isStripe {
		s.account.StopBilling()
		s.awaitBilling()
	}
}
