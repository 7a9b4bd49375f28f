// Package provider executes a service file: it keeps the objects that the file describes, moves them between their
// states, and produces their webhook events. It has no server and no clock. Package fakes passes in each request with
// the current time, and delivers the events.
//
//	provider.go  executes a call
//	object.go    objects, their states and their timers
//	list.go      lists and their filters
//	buyer.go     the hosted payment page
//	money.go     amounts in major and minor units
//	template.go  placeholders such as ${payment.id}
//	webhook.go   events and their signatures
package provider

import (
	"cmp"
	"fmt"
	"net/http"
	"reflect"
	"slices"
	"time"

	"lostreply/harness/history"
	"lostreply/harness/scenario"
	"lostreply/harness/scenario/yaml"
)

// Account is the state of one account at a provider. It is not safe for concurrent use.
type Account struct {
	name    string
	service scenario.Service
	now     time.Time
	objects []*object      // the oldest first
	counts  map[string]int // of the ids, by their pattern
	changes []change       // whose events are not rendered yet
	events  []Event
}

// New returns an account without objects. The service must be valid: see scenario.ValidateService.
func New(name string, service scenario.Service) *Account {
	return &Account{name: name, service: service, counts: map[string]int{}}
}

// Request is a call that has matched a definition.
type Request struct {
	Call scenario.Call
	// ID names the object that the call is about. It may be empty.
	ID string
	// Sent contains the parameters of the URL and the body, as plain JSON values. Fields adds those of the path.
	Sent, Fields map[string]any
	// IsDeclined makes the card fail.
	IsDeclined bool
}

// Result is the outcome of a call.
type Result struct {
	// Body is the response: a JSON value, or a string that is sent verbatim. It is nil if the service has no model of
	// the call.
	Body any
	// Refusal is the HTTP status if the call was not carried out, and otherwise 0. It can be 2xx.
	Refusal int
	// IsDeclined is true if the reason for the refusal is the card.
	IsDeclined bool

	// ID, Parents and Sum are as in history.Call.
	ID      string
	Parents []string
	Sum     history.Money

	// IsGuess is true if the response contains invented data: an object that predates the run, or a list with an
	// unknown filter.
	IsGuess bool
	// IsRepeat is true if the call only repeats an earlier update.
	IsRepeat bool
	// Location is the URL to which a hosted page redirects. It is empty for API responses.
	Location string
}

// Do executes a request at time now.
func (a *Account) Do(now time.Time, r Request) Result {
	a.Advance(now)
	defer a.Advance(now) // the response shows a state that lasts no time
	e := execution{Account: a, Request: r}
	if kind := r.Call.Object.Value; kind != "" {
		if e.target = a.lookUp(kind, r.ID); e.target == nil {
			return e.refuse(a.service.Missing, http.StatusNotFound, fmt.Sprintf("no such %s: %q", kind, r.ID))
		}
	}
	if err := e.readAmount(); err != nil && r.Call.IsModeled() {
		return e.refuse(nil, http.StatusUnprocessableEntity, err.Error())
	}
	from := r.Call.From.Values()
	switch {
	case len(from) > 0 && !slices.Contains(from, e.target.state):
		refusal := r.Call.Otherwise
		if special, exists := yaml.Get(r.Call.WhenIn, e.target.state); exists {
			refusal = &special
		}
		return e.refuse(refusal, http.StatusConflict, fmt.Sprintf("the %s is %s", e.target.kind, e.target.state))
	case e.takesTooMuch():
		return e.refuse(r.Call.Otherwise, http.StatusConflict, "the amount exceeds what is left")
	case r.IsDeclined:
		return e.decline()
	}
	return e.carryOut()
}

// execution is one request in progress.
type execution struct {
	*Account
	Request
	target *object // the existing object that it is about, or nil
	price  price
}

func (e *execution) carryOut() Result {
	isRepeat, next := false, e.book()
	if e.Call.Updates {
		isRepeat = reflect.DeepEqual(e.target.lastUpdate, e.Sent) && len(e.Call.Creates.Entries) == 0 &&
			e.Call.Does == ""
		e.target.update(e.Sent)
	}
	if next != "" && next != e.target.state {
		isRepeat = false
		e.enter(e.target, next)
	}
	subject := e.create(e.Call.Creates)
	result := e.resultAbout(subject)
	result.IsRepeat = isRepeat
	values := e.scopeOf(subject)
	if e.Call.Lists != nil {
		values.list, result.IsGuess = e.list()
	}
	result.Body = e.response(values)
	return result
}

func (e *execution) scopeOf(subject *object) scope {
	return scope{account: e.Account, subject: subject, call: e.Fields}
}

// response renders what the call returns, or nil if the service does not say.
func (e *execution) response(values scope) any {
	switch {
	case e.Call.Returns.Given():
		return render(e.Call.Returns.Plain(), values.value)
	case e.Call.Lists != nil:
		return values.list
	}
	return values.value("object")
}

// resultAbout returns a result without a body. subject may be nil.
func (e *execution) resultAbout(subject *object) (result Result) {
	if e.Call.Does.IsPayment() && (e.price.isKnown || subject != nil) {
		result.Sum = e.price.Money
	}
	if subject != nil {
		result.ID, result.IsGuess = subject.id, subject.isAssumed
		for parent := subject.parent; parent != nil; parent = parent.parent {
			result.Parents = append(result.Parents, parent.id)
		}
	}
	if e.Call.IsPage() {
		result.Location = e.scopeOf(subject).redirect(e.Call.Buyer)
	}
	return result
}

// refuse returns the refusal that the service describes. status and message are the defaults, and refusal may be nil.
func (e *execution) refuse(refusal *scenario.Refusal, status int, message string) Result {
	return e.refuseWith(refusal, status, map[string]any{"message": message})
}

func (e *execution) decline() Result {
	result := e.refuseWith(cmp.Or(e.Call.Decline, e.service.Decline), http.StatusPaymentRequired, map[string]any{
		"type": "card_error", "code": "card_declined", "decline_code": "generic_decline",
		"message": "Your card was declined.",
	})
	result.IsDeclined = true
	return result
}

func (e *execution) refuseWith(refusal *scenario.Refusal, status int, details map[string]any) Result {
	refusal = cmp.Or(refusal, &scenario.Refusal{})
	if e.target != nil {
		e.changes = append(e.changes, change{e.target, refusal.Event})
	}
	subject := e.create(refusal.Creates)
	result := e.resultAbout(subject)
	result.Refusal = cmp.Or(refusal.Status, status)
	switch values := e.scopeOf(subject); {
	case refusal.Body.Given():
		result.Body = render(refusal.Body.Plain(), values.value)
	case len(refusal.Creates.Entries) > 0:
		result.Body = e.response(values)
	default:
		result.Body = map[string]any{"error": details}
	}
	return result
}
