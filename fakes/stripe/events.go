package stripe

import (
	"cmp"
	"encoding/json"
	"fmt"
	"math"
	"slices"
	"strings"
	"time"
)

// Bill is a charge for an invoice that nobody has asked Stripe to pay, as for a renewal.
type Bill struct {
	// Subscription is empty for an invoice without one. Email is the customer's, if the program has given one.
	Invoice, Subscription, Customer, Email string
	// Prices has the ids of its prices, and Metadata is that of the subscription and its session. Each is one text.
	Prices, Metadata string
	// Amount is in the smallest unit of the Currency.
	Amount   int64
	Currency string
}

// Subscription is a subscription that has begun.
type Subscription struct {
	ID, Customer string
	HasTrial     bool
}

// Events returns the events since it was last called.
func (a *Account) Events() []Event { return taken(&a.events) }

// Bills returns the charges that Stripe has made by itself since it was last called.
func (a *Account) Bills() []Bill { return taken(&a.bills) }

// Subscriptions returns those that have begun since it was last called.
func (a *Account) Subscriptions() []Subscription { return taken(&a.begun) }

func taken[T any](list *[]T) []T {
	all := *list
	*list = nil
	return all
}

// Event is one of https://docs.stripe.com/api/events/types.
type Event struct {
	ID, Type string
	Created  time.Time

	key, version  string
	before, after object // views. before is nil unless the event tells of a change
}

// emit makes an event about an object as it is now.
func (a *Account) emit(kind string, o object) { a.emitChange(kind, nil, o) }

func (a *Account) emitChange(kind string, before, o object) {
	e := Event{
		Type:    kind,
		Created: time.Unix(a.now, 0),
		key:     a.key,
		version: a.version,
		before:  before,
		after:   a.view(o),
	}
	stored := a.add("event", "")
	e.ID = stored.id()
	delete(stored, "metadata")
	stored.set(object(e.fields("")).clone())
	a.events = append(a.events, e)
}

// updatedEvents are the events for a change of each kind. Stripe still sends a refund's under its old name too.
var updatedEvents = map[string][]string{
	"charge": {
		"charge.updated",
	},
	"customer":       {"customer.updated"},
	"invoice":        {"invoice.updated"},
	"payment_method": {"payment_method.updated"},
	"price":          {"price.updated"},
	"product":        {"product.updated"},
	"refund":         {"refund.updated", "charge.refund.updated"},
	"subscription":   {"customer.subscription.updated"},
}

// change runs a function, and makes the event for what that has changed in an object. A subscription sends none before its first.
func (a *Account) change(o object, do func()) {
	before := a.view(o)
	if do(); o.is(isNew) || len(previous(shaped(before, ""), shaped(a.view(o), ""))) == 0 {
		return
	}
	for _, kind := range updatedEvents[o.kind()] {
		a.emitChange(kind, before, o)
	}
}

// previous returns the old value of each field that has changed. Of an inner object it has the changed fields, and a list is whole.
func previous(before, after any) map[string]any {
	old, _ := before.(map[string]any)
	now, _ := after.(map[string]any)
	changed := map[string]any{}
	for _, fields := range []map[string]any{old, now} {
		for name := range fields {
			_, wasObject := old[name].(map[string]any)
			_, isObject := now[name].(map[string]any)
			switch {
			case fmt.Sprint(old[name]) == fmt.Sprint(now[name]):
			case wasObject && isObject:
				changed[name] = previous(old[name], now[name])
			default:
				changed[name] = old[name]
			}
		}
	}
	return changed
}

// inUsualOrder sorts the events from a position on. Stripe promises no order. This one suits the most programs, so that a run
// without a fault has their usual end: first the payment, then its session, the subscription, its invoice, and its end.
func (a *Account) inUsualOrder(from int) {
	rank := func(e Event) int {
		if e.Type == "customer.subscription.deleted" {
			return math.MaxInt8
		}
		return slices.IndexFunc(
			[]string{"checkout.", "customer.subscription.", "invoice"},
			func(prefix string) bool { return strings.HasPrefix(e.Type, prefix) },
		)
	}
	slices.SortStableFunc(a.events[from:], func(x, y Event) int { return rank(x) - rank(y) })
}

// Body returns the JSON for an endpoint. Without a version of its own, that gets the version of the program's calls.
func (e Event) Body(version string) []byte {
	body, _ := json.MarshalIndent(e.fields(version), "", "  ") // its values are plain
	return body
}

func (e Event) fields(version string) map[string]any {
	version = cmp.Or(version, e.version, olderVersion)
	data, request := map[string]any{
		"object": shaped(e.after, version),
	}, map[string]any{
		"id":              nil,
		"idempotency_key": nil,
	}
	if e.before != nil {
		data["previous_attributes"] = previous(shaped(e.before, version), data["object"])
	}
	if e.key != "" {
		request["id"], request["idempotency_key"] = "req_"+strings.TrimPrefix(e.ID, "evt_"), e.key
	}
	return map[string]any{
		"id":               e.ID,
		"object":           "event",
		"api_version":      version,
		"type":             e.Type,
		"created":          e.Created.Unix(),
		"data":             data,
		"livemode":         false,
		"pending_webhooks": 1,
		"request":          request,
	}
}

// Endpoint is an address that a program has registered for events.
type Endpoint struct {
	URL, Secret string
	// Version is empty if it has none of its own. Types may have * for all.
	Version string
	Types   []string
}

// Endpoints returns those that are enabled, the oldest first.
func (a *Account) Endpoints() (all []Endpoint) {
	for _, o := range a.all("webhook_endpoint") {
		all = append(all, Endpoint{o.text("url"), o.text("secret"), o.text("api_version"), o.texts("enabled_events")})
	}
	return all
}
