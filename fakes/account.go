package fakes

import (
	"cmp"
	"slices"
	"time"

	"lostreply/fakes/provider"
	"lostreply/harness/history"
	"lostreply/harness/scenario"
)

// This file connects a provider's state with the run: its calls, its clock and its webhooks.

// account is the state of a service: its objects, their timers and their events. Stripe's is written in Go
// (stripeAccount), and every other follows its definition (describedAccount). provider.Account documents the methods.
// The caller of each holds the service's mutex.
type account interface {
	execute(now time.Time, call call, isDeclined bool) provider.Result
	Field(id, name string) string

	Advance(now time.Time)
	Due() (time.Time, bool)
	Events() []provider.Event

	Offer(now time.Time, id string) provider.Offer
	OfferIn(now time.Time, text string) string
	Pay(id string, isDeclined bool) provider.Result
}

type describedAccount struct{ *provider.Account }

func (a describedAccount) execute(now time.Time, call call, isDeclined bool) provider.Result {
	return a.Do(now, provider.Request{
		Call: call.definition, ID: call.Ref, Sent: call.sent, Fields: call.Fields, IsDeclined: isDeclined,
	})
}

// refField returns the name of the field that says what a call is about.
func refField(definition scenario.Call) string { return cmp.Or(definition.Ref, "id") }

// refusalIn returns the response to a call that the account has refused, or nil if it has carried the call out.
func refusalIn(result provider.Result, call call) *reply {
	if result.Refusal == 0 {
		return nil
	}
	return &reply{status: result.Refusal, body: provider.Encode(result.Body), recalled: call.Kind == history.ReadCall}
}

// change calls do, which may modify the account, and sends the resulting webhooks. cause is the ID of the triggering
// operation, or 0. It returns the subscription that do started, or nil.
func (s *Service) change(cause int, do func()) (started *history.Subscription) {
	s.processing.Lock()
	defer s.processing.Unlock()
	s.mutex.Lock()
	s.account.Advance(s.gate.Date())
	s.sendEvents(0, false)
	s.mutex.Unlock()
	s.recordBills()

	do()

	s.mutex.Lock()
	defer s.mutex.Unlock()
	s.sendEvents(cause, false)
	s.awaitDue()
	return s.startedSubscription()
}

// awaitDue sets a timer for the account's next scheduled action, such as an expiry. The caller holds the mutex.
func (s *Service) awaitDue() {
	if s.stopTimer != nil {
		s.stopTimer()
	}
	if s.WebhookConfig == nil || s.closed {
		return
	}
	if due, isDue := s.account.Due(); isDue {
		s.schedule(max(0, due.Sub(s.gate.Date())), func() { s.change(0, func() {}) })
		s.stopTimer, s.alarms = s.alarms[len(s.alarms)-1], s.alarms[:len(s.alarms)-1]
	}
}

// NextChange returns the time until an object changes by itself, as in an expiry, or until the webhooks of earlier
// changes are sent. It returns false if neither is pending.
func (s *Service) NextChange() (time.Duration, bool) {
	s.mutex.Lock()
	defer s.mutex.Unlock()
	due, isDue := s.account.Due()
	if s.lastDue.After(s.gate.Date()) {
		due, isDue = s.lastDue, true
	}
	return due.Sub(s.gate.Date()), isDue
}

// ownCall returns a synthetic call for an action that no program requested. id fills the variable parts of its path.
func (s *Service) ownCall(name, id string) call {
	e := s.endpoints[slices.IndexFunc(s.endpoints, func(e endpoint) bool { return e.name == name })]
	c := newCall(e.method, e.call.PathWith(id))
	c.Name, c.definition, c.Kind = name, e.call, history.RequestCall
	return c
}
