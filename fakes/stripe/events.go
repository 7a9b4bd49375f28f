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

// Bill is a charge that Stripe made automatically for an invoice, for example at a renewal.
type Bill struct {
	// Subscription is empty for a standalone invoice. Email is the customer's address, if the program supplied one.
	Invoice, Subscription, Customer, Email string
	// Prices lists the IDs of the billed prices, and Metadata the metadata of the subscription and its Checkout
	// session. Each is formatted as a single string.
	Prices, Metadata string
	// Amount is in the smallest unit of the Currency.
	Amount   int64
	Currency string
}

// Subscription summarizes a newly started subscription.
type Subscription struct {
	ID, Customer string
}

// Events returns the webhook events emitted since the previous call.
func (a *Account) Events() []Event { return taken(&a.events) }

// Bills returns the automatic charges made since the previous call.
func (a *Account) Bills() []Bill { return taken(&a.bills) }

// Subscriptions returns the subscriptions started since the previous call.
func (a *Account) Subscriptions() []Subscription { return taken(&a.begun) }

func taken[T any](list *[]T) []T {
	all := *list
	*list = nil
	return all
}

// Event is a webhook event: see https://docs.stripe.com/api/events/types.
type Event struct {
	ID, Type string
	Created  time.Time

	key, version  string
	before, after object // snapshots; before is nil except for update events
}

// emit queues an event with a snapshot of the object.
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

// updatedEvents maps an object type to the webhook events that an update emits. Stripe sends a refund update under both
// its current and its legacy name.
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

// change calls do, and emits an update event if do modified o. A subscription emits no updates before its creation
// event.
func (a *Account) change(o object, do func()) {
	before := a.view(o)
	if do(); o.is(isNew) || len(previous(shaped(before, ""), shaped(a.view(o), ""))) == 0 {
		return
	}
	for _, kind := range updatedEvents[o.kind()] {
		a.emitChange(kind, before, o)
	}
}

// previous computes an event's previous_attributes. Nested objects are diffed, and lists are included whole.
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

// sortEvents sorts the queued events from index from. Stripe guarantees no order. This one suits most programs, so that
// a fault-free run reaches their normal final state: payment, session, subscription, invoice, cancellation.
func (a *Account) sortEvents(from int) {
	rank := func(e Event) int {
		if e.Type == "customer.subscription.deleted" {
			return math.MaxInt8
		}
		return slices.IndexFunc([]string{"checkout.", "customer.subscription.", "invoice"}, func(prefix string) bool {
			return strings.HasPrefix(e.Type, prefix)
		})
	}
	slices.SortStableFunc(a.events[from:], func(x, y Event) int { return rank(x) - rank(y) })
}

// Body returns the webhook's JSON payload in the given API version. If version is empty, it uses the version of the
// program's own calls.
func (e Event) Body(version string) []byte {
	body, _ := json.MarshalIndent(e.fields(version), "", "  ") // its values are plain
	return body
}

func (e Event) fields(version string) map[string]any {
	version = cmp.Or(version, e.version, olderVersion)
	data := map[string]any{"object": shaped(e.after, version)}
	request := map[string]any{"id": nil, "idempotency_key": nil}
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

// Endpoint is a webhook endpoint that a program has registered through the API.
type Endpoint struct {
	URL, Secret string
	// Version is the endpoint's pinned API version, or "". Types lists its enabled events, where "*" means all.
	Version string
	Types   []string
}

// Endpoints returns the enabled webhook endpoints, oldest first.
func (a *Account) Endpoints() (all []Endpoint) {
	for _, o := range a.all("webhook_endpoint") {
		all = append(all, Endpoint{o.text("url"), o.text("secret"), o.text("api_version"), o.texts("enabled_events")})
	}
	return all
}
