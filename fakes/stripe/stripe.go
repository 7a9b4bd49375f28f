// Package stripe is an in-memory model of the Stripe API (https://docs.stripe.com/api). It has no server and no clock:
// package fakes passes in each request with the current time, and delivers the resulting webhook events.
//
// Suppose that a buyer pays for a Checkout session with a monthly price. [Account.Pay] creates the customer, the
// subscription, its invoice and the charge. A month later, [Account.Advance] renews the subscription. [Account.Events]
// returns the events of both.
//
//	routes.go   maps requests to the handlers in catalog.go, customers.go, payments.go, checkout.go,
//	            subscriptions.go and invoices.go
//	time.go     scheduled actions, such as renewals
//	events.go   webhook events
//	object.go   object storage
//	view.go     renders objects for an API version
//	lists.go    list and search endpoints
//
// A program's database may refer to objects that predate the run. Such an object is created on first access, with
// plausible values. Parameters are not validated, because a production program sends valid ones. What a retry can
// violate is checked: an object's state, a positive amount, and that a token is unused.
package stripe

import (
	"encoding/json"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"time"
)

// Account is the state of one account at Stripe. It is not safe for concurrent use.
type Account struct {
	now     int64 // Unix time
	objects map[string]object
	ids     []string          // the oldest first
	aliases map[string]string // see amend
	counts  map[string]int    // of the ids, by their prefix
	updates map[string]bool   // the requests so far that are about one object

	usedTokens map[string]bool // see useToken

	version   string // of the last call that has named one
	key       string // of the current call
	declines  bool   // see Request.IsDeclined
	cardsFail bool   // see Begin

	events []Event
	bills  []Bill
	begun  []Subscription
}

// New returns an account without objects.
func New() *Account {
	return &Account{
		objects: map[string]object{},
		aliases: map[string]string{},
		counts:  map[string]int{},
		updates: map[string]bool{},

		usedTokens: map[string]bool{},
	}
}

// Request is a Stripe API request.
type Request struct {
	Method, Path string
	// Fields contains the parameters as plain JSON values: items[0][price]=p is {"items": [{"price": "p"}]}. Numbers
	// may be given as strings.
	Fields map[string]any
	// Version is the Stripe-Version header, such as 2025-04-30.basil, and Key the idempotency key. Both may be empty.
	Version, Key string
	// IsDeclined makes the card fail, if the call uses one.
	IsDeclined bool
	// Answer, if not nil, returns user-configured fields to store in the returned object, given that object's ID.
	Answer func(id string) map[string]any
}

// Reply is the result of a call that has succeeded.
type Reply struct {
	Fields map[string]any
	// ID is the ID of the returned object. It is empty for a list.
	ID string
	// IsGuess is true if the response contains invented data: an object that predates the run, or a list with an
	// unsupported filter.
	IsGuess bool
	// IsRepeat is true if the request duplicates an earlier one and did not change its object.
	IsRepeat bool
	// Location is the redirect target of a hosted page. It is empty for API responses.
	Location string
}

// Do executes an API request at time now. A failed request changes no state, except for a declined payment.
func (a *Account) Do(now time.Time, request Request) (Reply, *Error) {
	a.Advance(now)
	if request.Version != "" {
		a.version = request.Version
	}
	a.key, a.declines = request.Key, request.IsDeclined
	defer func() { a.key, a.declines = "", false }()
	route, c := find(request.Method, request.Path)
	c.params, c.version = typedParams(request.Fields), request.Version
	before := a.fingerprint(request.Method, c)
	result, err := route(a, c)
	if err != nil {
		for name, value := range err.details {
			if o, isObject := value.(object); isObject && o["object"] != nil {
				err.details[name] = a.show(o, nil, request.Version)
			}
		}
		return Reply{}, err
	}
	text := fmt.Sprint(request.Method, request.Path, c.params)
	isRepeat := before != "" && a.updates[text] && before == a.fingerprint(request.Method, c)
	if before != "" {
		a.updates[text] = true
	}
	if request.Method != http.MethodGet {
		delete(result, isGuess)
	}
	if request.Answer != nil {
		a.amend(result, request.Answer(result.id()), request.Method == http.MethodPost && c.id == "")
	}
	return Reply{
		a.show(result, c.params.texts("expand"), request.Version),
		result.id(),
		result.is(isGuess),
		isRepeat,
		result.text(location),
	}, nil
}

// fingerprint returns a value that differs before and after a POST if the POST modified its object, created another or
// emitted an event. It is empty for other methods and for unsupported actions.
func (a *Account) fingerprint(method string, c call) string {
	isUnknown := c.action != "" && routes[method+" "+c.kind+" * "+c.action] == nil
	if method != http.MethodPost || c.id == "" || isUnknown {
		return ""
	}
	var view any
	if o := a.find(c.id); o != nil {
		view = a.view(o)
	}
	return fmt.Sprint(view, len(a.ids), len(a.events))
}

// amend stores user-configured response fields in an object. They may override the ID of a new object.
func (a *Account) amend(o object, fields map[string]any, isNew bool) {
	added, old := object(fields).clone(), o.id()
	if id := added.id(); isNew && id != "" && id != old && a.objects[old] != nil && a.objects[id] == nil {
		a.objects[id], a.aliases[old], a.ids[slices.Index(a.ids, old)] = o, id, id
		delete(a.objects, old)
	} else if old != "" {
		delete(added, "id")
	}
	o.merge(added)
	kept := o.texts(keptFields)
	for name := range added {
		if !slices.Contains(kept, name) {
			kept = append(kept, name)
		}
	}
	o[keptFields] = listOf(kept)
	delete(o, isGuess)
	for _, e := range a.events {
		if e.after.id() == old {
			e.after.merge(added.clone())
		}
	}
	if id, isNamed := added["payment_intent"].(string); isNamed && o.kind() == "checkout.session" && a.find(id) == nil {
		a.intentFor(o, id)
	}
}

// Field returns a field of the object with this ID as a string, or "" if it is missing. "a.b" names a nested field.
func (a *Account) Field(id, name string) string { return a.find(id).text(name) }

// Error is an API error response: see https://docs.stripe.com/api/errors.
type Error struct {
	// Status is the HTTP status code.
	Status  int
	details object
}

// Body returns the JSON body of the error response.
func (e *Error) Body() []byte {
	body, _ := json.Marshal(object{"error": e.details}) // its values are plain
	return body
}

// invalid returns a 400. The code may be empty.
func invalid(code, format string, arguments ...any) *Error {
	details := object{"type": "invalid_request_error", "message": fmt.Sprintf(format, arguments...)}
	if code != "" {
		details["code"] = code
	}
	return &Error{http.StatusBadRequest, details}
}

func missing(kind, id string) *Error {
	err := invalid("resource_missing", "No such %s: '%s'", kind, id)
	err.Status = http.StatusNotFound
	return err
}

// about attaches the object whose state caused the error.
func (e *Error) about(o object) *Error {
	e.details[strings.TrimPrefix(o.kind(), "checkout.")] = o
	return e
}

// Declined returns the 402 for a card that is declined: https://docs.stripe.com/declines.
func Declined() *Error {
	return &Error{
		http.StatusPaymentRequired,
		object{
			"type":         "card_error",
			"code":         "card_declined",
			"decline_code": "generic_decline",
			"message":      "Your card was declined.",
		},
	}
}
