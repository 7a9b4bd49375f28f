package scenario

import (
	"fmt"
	"net/url"
	"slices"
	"strings"
	"time"

	"lostreply/harness/scenario/yaml"
)

// This file describes services that call back: their webhooks, and a buyer who pays there. services/stripe.yaml has both.

// Webhooks says what a service sends when one of its objects changes.
type Webhooks struct {
	At        yaml.Position     `key:"-"`
	Types     []WebhookType     `key:"types,required" doc:"Its events, in the order in which one change sends them."`
	ID        string            `key:"id,required" doc:"Prefix of the events' ids, such as evt_."`
	Body      yaml.Value        `key:"body,required" doc:"An event. It can use ${id}, ${type}, ${time} in Unix seconds, and ${object}."`
	List      string            `key:"list" doc:"The path that lists the events."`
	Endpoints string            `key:"endpoints" doc:"The path at which a program registers an endpoint, with the fields url and enabled_events."`
	Retries   time.Duration     `key:"retries" doc:"For how long an event is repeated until it gets a 2xx. Default: it is sent once."`
	Signature *WebhookSignature `key:"signature" doc:"How each delivery is signed."`
}

// WebhookType is one kind of event.
type WebhookType struct {
	At      yaml.Position     `key:"-"`
	Type    string            `key:"type,required" doc:"Its name, such as charge.succeeded."`
	If      yaml.Map[Strings] `key:"if,required" doc:"It is sent when an object gets these values."`
	Changes Strings           `key:"changes" doc:"Instead, it is sent whenever one of these fields changes in such an object."`
}

// WebhookSignature is an HMAC-SHA256 in a header (RFC 2104), written in hex.
type WebhookSignature struct {
	At     yaml.Position `key:"-"`
	Header string        `key:"header,required" doc:"Name of the header."`
	Secret string        `key:"secret,required" doc:"How the secret begins, such as whsec_. Each such value among the program's variables gives a signature."`
	Signs  string        `key:"signs,required" doc:"What is signed. It can use ${time} and ${body}."`
	Begins string        `key:"begins" doc:"How the header begins. It can use ${time}."`
	Each   string        `key:"each,required" doc:"What follows for each ${signature}."`
}

// Page makes a call the page on which a buyer pays for the object with its id.
type Page struct {
	At      yaml.Position `key:"-"`
	Offers  []Offer       `key:"offers,required" doc:"What can be paid."`
	Pays    []Change      `key:"pays,required" doc:"What the payment does. Each change that fits is made, in this order."`
	Returns Strings       `key:"returns" doc:"The fields of the object that may have the URL to which the buyer is redirected."`
	Fills   string        `key:"fills" doc:"The text in that URL that stands for the object's id."`
	Waits   time.Duration `key:"waits" doc:"For how long the page waits until the payment's webhooks are answered."`
}

// Offer is a kind of object that a buyer can pay.
type Offer struct {
	At      yaml.Position        `key:"-"`
	If      yaml.Map[Strings]    `key:"if,required" doc:"Its fields while it can be paid."`
	Amount  string               `key:"amount,required" doc:"The field with its amount."`
	KnownBy string               `key:"known_by,required" doc:"The field whose value a buyer needs."`
	Expires time.Duration        `key:"expires" doc:"How long it lasts, unless its field expires_at has another Unix time. Default: for ever."`
	Expired yaml.Map[yaml.Value] `key:"expired" doc:"The fields that it gets then."`
}

// Change is one step of a payment. Its values can use each field of the paid object, such as ${id} or ${metadata.order}.
type Change struct {
	At    yaml.Position                  `key:"-"`
	If    yaml.Map[Strings]              `key:"if" doc:"Fields that the object must have. An empty text stands for none."`
	Makes yaml.Map[yaml.Map[yaml.Value]] `key:"makes" doc:"Objects that it makes or changes, by the path that lists them. Each needs an id."`
	Set   yaml.Map[yaml.Value]           `key:"set" doc:"The fields that the paid object gets."`
}

// TakesMoney reports whether a call is known to charge or to reserve, and so can be declined.
func (c *Call) TakesMoney() bool { return c.Declined.Len() > 0 || c.Page != nil }

// IsOffer reports whether the usual answer to one of its calls is something that a buyer can pay.
func (s Service) IsOffer(call Call) bool {
	if call.Answer == nil {
		return false
	}
	fields, _ := call.Answer.Body.Plain().(map[string]any)
	fits := func(o Offer) bool {
		return !slices.ContainsFunc(o.If.Entries, func(e yaml.Entry[Strings]) bool { return !slices.Contains(e.Value, fmt.Sprint(fields[e.Name])) })
	}
	return slices.ContainsFunc(s.Calls.Entries, func(e yaml.Entry[Call]) bool {
		return e.Value.Page != nil && slices.ContainsFunc(e.Value.Page.Offers, fits)
	})
}

// ParseEndpoint reads the address to which webhooks go, such as localhost:3000/webhooks/stripe.
func ParseEndpoint(address string) (*url.URL, error) {
	whole := address
	if !strings.Contains(address, "://") {
		whole = "http://" + address
	}
	parsed, err := url.Parse(whole)
	if err != nil || parsed.Hostname() == "" || parsed.Path == "" || parsed.Scheme != "http" && parsed.Scheme != "https" {
		return nil, fmt.Errorf("%q: expected a host and a path, such as localhost:3000/webhooks/stripe", address)
	}
	return parsed, nil
}

// Endpoints returns the valid addresses in Webhooks.
func (s *System) Endpoints() (all []*url.URL) {
	for _, each := range s.Webhooks {
		if parsed, err := ParseEndpoint(each); err == nil {
			all = append(all, parsed)
		}
	}
	return all
}

// ValuesWith returns the values that begin with a prefix: in an environment, and among the variables that programs may read
// from files.
func (s *System) ValuesWith(prefix string, environment []string) (values []string) {
	for _, each := range environment {
		_, value, _ := strings.Cut(each, "=")
		values = append(values, value)
	}
	for _, each := range s.variables.all {
		values = append(values, each.Value)
	}
	values = slices.DeleteFunc(values, func(value string) bool { return !strings.HasPrefix(value, prefix) })
	return slices.Compact(slices.Sorted(slices.Values(values)))
}
