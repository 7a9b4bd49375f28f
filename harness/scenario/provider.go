package scenario

import (
	"fmt"
	"math/big"
	"regexp"
	"slices"
	"time"

	"lostreply/harness/history"
	"lostreply/harness/scenario/yaml"
)

// This file defines the part of the service language that describes a provider's behavior: what its calls mean, its
// objects, and its webhooks. docs/guides/PROVIDERS.md explains it, and package fakes/provider executes it.

// Purpose is what a call does for the business. It is empty if the service does not say.
type Purpose string

// The values of Purpose.
const (
	DoesRead      Purpose = "read"      // changes nothing, although it may be a POST
	DoesToken     Purpose = "token"     // gets an access token
	DoesGenerate  Purpose = "generate"  // asks a language model: it changes nothing, but each call is billed
	DoesPrepare   Purpose = "prepare"   // creates what a later step needs, such as a price or a session
	DoesOffer     Purpose = "offer"     // creates something for a buyer to pay; no money moves
	DoesApprove   Purpose = "approve"   // the buyer consents; no money moves until the program charges
	DoesAuthorize Purpose = "authorize" // holds money
	DoesCharge    Purpose = "charge"    // takes money
	DoesCancel    Purpose = "cancel"    // releases an authorization, or withdraws an offer
	DoesRefund    Purpose = "refund"    // returns money
	DoesSend      Purpose = "send"      // sends a message
)

// Valid returns the values that a file can give.
func (Purpose) Valid() []string {
	return []string{
		"read", "token", "generate", "prepare", "offer", "approve", "authorize", "charge", "cancel", "refund", "send",
	}
}

// IsSafe reports whether the call changes nothing at its service, so that a program may repeat it.
func (p Purpose) IsSafe() bool { return p == DoesRead || p == DoesToken || p == DoesGenerate }

// MayBeSpare reports whether a second such call is harmless, as it moves no money and reaches nobody.
func (p Purpose) MayBeSpare() bool { return p == DoesOffer || p == DoesApprove || p == DoesPrepare }

// TakesMoney reports whether the call charges an amount, or holds it for a later charge.
func (p Purpose) TakesMoney() bool { return p == DoesCharge || p == DoesAuthorize }

// IsPayment reports whether the call is a stage of a payment, and so has an amount.
func (p Purpose) IsPayment() bool {
	return slices.Contains([]Purpose{DoesOffer, DoesApprove, DoesAuthorize, DoesCharge, DoesCancel, DoesRefund}, p)
}

// MajorUnit is the Service.Unit of amounts such as "49.00".
const MajorUnit = "major"

var decimalNumber = regexp.MustCompile(`^\d+(\.\d+)?$`)

// ParseAmount reads an amount in the service's unit. It returns false for a negative one, or a fraction of a cent.
func (s Service) ParseAmount(text, currency string) (sum history.Money, isValid bool) {
	if !decimalNumber.MatchString(text) {
		return sum, false
	}
	if sum.Currency = currency; s.Unit == MajorUnit {
		text += fmt.Sprint("e", sum.Digits())
	}
	minor, isValid := new(big.Rat).SetString(text)
	if !isValid || !minor.IsInt() || !minor.Num().IsInt64() {
		return history.Money{}, false
	}
	sum.Amount = minor.Num().Int64()
	return sum, true
}

// Meaning says what a call does, and where its request has the values that matter.
type Meaning struct {
	Does      Purpose `key:"does" doc:"What the call does. read, token and generate are safe to repeat, even as a POST."`
	Amount    string  `key:"amount" doc:"The request's field with the amount, such as amount.value. Default: its object's amount."`
	Currency  string  `key:"currency" doc:"The request's field with the currency. Default: its object's currency."`
	Recipient string  `key:"recipient" doc:"The request's field with the recipient."`
	Undoes    Names   `key:"undoes" doc:"For a refund or a cancellation, the calls of this service that it undoes."`
}

// Behavior says how a call reads and changes the service's objects.
type Behavior struct {
	Object    yaml.Text           `key:"object" doc:"The kind of the existing object whose id is the call's ref."`
	From      Names               `key:"from" doc:"The states of that object in which the call is allowed. Default: all."`
	To        yaml.Text           `key:"to" doc:"The object's next state. For a refund, or with partly, its state once nothing is left."`
	Partly    yaml.Text           `key:"partly" doc:"The object's state after a partial refund or capture."`
	Updates   bool                `key:"updates" doc:"The object stores the request's fields."`
	Creates   yaml.Map[yaml.Text] `key:"creates" most:"result" doc:"The new objects and their states, such as {payment: open}. Each belongs to the one before it, and the first to object."`
	Lists     *Listing            `key:"lists" most:"result" doc:"The objects that the call lists."`
	Returns   yaml.Value          `key:"returns" doc:"Template of the response body. Default: the new object, the object, or the list."`
	Otherwise *Refusal            `key:"otherwise" doc:"The response if the object is in a wrong state, or a refund is too large. Default: 409."`
	WhenIn    yaml.Map[Refusal]   `key:"when_in" doc:"The responses in particular wrong states, in place of otherwise."`
	Decline   *Refusal            `key:"decline" doc:"What happens if the card is declined. Default: the service's decline."`
	Buyer     *Buyer              `key:"buyer" doc:"Makes this GET the hosted page on which the buyer pays for the object."`
}

// IsModeled reports whether the response comes from the service's objects or from a template.
func (b *Behavior) IsModeled() bool {
	return b.Object.Value != "" || len(b.Creates.Entries) > 0 || b.Lists != nil || b.Returns.Given()
}

// Refusal is the outcome of a call that the provider does not carry out, whatever its status.
type Refusal struct {
	At      yaml.Position       `key:"-"`
	Status  int                 `key:"status" min:"200" max:"499" doc:"The HTTP status, which may be 2xx. Default: 402 for decline, 404 for missing, else 409."`
	Body    yaml.Value          `key:"body" doc:"Template of the body. Default: with creates, what the call returns; else a generic error."`
	Creates yaml.Map[yaml.Text] `key:"creates" doc:"The objects that record the failure, such as {payment: failed}."`
	Event   Strings             `key:"event" doc:"The webhook events about the call's object, which keeps its state."`
}

// Buyer describes a hosted payment page.
type Buyer struct {
	At       yaml.Position    `key:"-"`
	Redirect Names            `key:"redirect" doc:"Templates of the URL to which the buyer returns. The first with a value is used."`
	Query    yaml.Map[string] `key:"query" doc:"Templates of the parameters that the provider adds to that URL."`
}

// Listing selects the objects that a call returns, newest first and on one page.
type Listing struct {
	At     yaml.Position    `key:"-"`
	Of     yaml.Text        `key:"of,required" doc:"Their kind. If the call has an object, only those that belong to it."`
	Where  yaml.Map[string] `key:"where" doc:"Filters: maps a parameter of the request to the object's field that must equal it, or one of its comma-separated values."`
	Since  string           `key:"since" doc:"The parameter with the earliest time of creation."`
	Until  string           `key:"until" doc:"The parameter with the latest time of creation."`
	Ignore Strings          `key:"ignore" doc:"Parameters that don't filter, such as the page size. With any other, the response is a guess."`
	Item   yaml.Value       `key:"item" doc:"Template of each item. Default: the object."`
}

// Object is a kind of resource that a provider stores, such as a payment.
type Object struct {
	At       yaml.Position         `key:"-"`
	ID       string                `key:"id" doc:"Prefix of its ids. Each trailing # is a digit, as in SM####. Default: KIND_."`
	Fields   yaml.Map[yaml.Value]  `key:"fields" doc:"Templates of its fields, such as {id: \"${id}\", status: \"${state}\"}. It also has those of the request that created it."`
	States   yaml.Map[ObjectState] `key:"states" doc:"Its states, by name."`
	Assume   yaml.Text             `key:"assume" doc:"The state of an object that no call of the run has created. Default: it is missing."`
	Amount   yaml.Value            `key:"amount" doc:"Its amount if no request names one, in the service's unit. Default: 10.00, with no limit on refunds."`
	Currency string                `key:"currency" pattern:"^[A-Za-z]{3}$" doc:"Its currency if no request names one. Default: USD."`
	Webhook  Payload               `key:"webhook" doc:"Overrides the url or the body of the service's webhooks."`
}

// ObjectState is one state of an Object.
type ObjectState struct {
	At     yaml.Position        `key:"-"`
	Event  Strings              `key:"event" doc:"The webhook events that are sent when an object enters the state."`
	Fields yaml.Map[yaml.Value] `key:"fields" doc:"Templates of more fields in this state."`
	Then   yaml.Text            `key:"then" doc:"The state to which the object moves by itself, such as expired."`
	After  time.Duration        `key:"after" min:"0" doc:"How long that takes. Default: it moves just after the response."`
	Gone   bool                 `key:"gone" doc:"Calls find the object missing."`
}

// Payload is the address and the content of a webhook.
type Payload struct {
	URL  yaml.Text  `key:"url" doc:"Template of the address, if each object has its own, such as ${call.webhookUrl}. Default: the system's webhooks."`
	Body yaml.Value `key:"body" doc:"Template of the body. Default: the object."`
}

// Delivery says how a provider sends its webhooks.
type Delivery struct {
	At yaml.Position `key:"-"`
	Payload
	Form    bool            `key:"form" doc:"The body is sent as a form, not as JSON."`
	ID      string          `key:"id" doc:"Prefix of the event ids, as for an object. Default: evt_SERVICE_."`
	Sign    *Signing        `key:"sign" doc:"The signature: standard, svix, stripe, github, or a mapping."`
	Secret  Strings         `key:"secret" doc:"The program's variable with the signing secret, as NAME or NAME=VALUE with * as a wildcard. The first match wins."`
	Retries []time.Duration `key:"retries" doc:"The pauses between the attempts; [] for a single attempt. Default: from 4s to 6h, for three days."`
}

// IsPage reports whether the call is a hosted checkout page, where a GET simulates the buyer's payment.
func (c *Call) IsPage() bool { return c.Buyer != nil }

// Verbs returns the call's verb for reports, in the present and the past tense. Both are empty if it has none.
func (c *Call) Verbs() (present, past string) {
	switch {
	case len(c.Says) == 2:
		return c.Says[0], c.Says[1]
	case c.Does == DoesApprove:
		return "approves a payment", "approved"
	case c.IsPage():
		return "makes a payment", "paid"
	case c.Does == DoesAuthorize:
		return "makes a reservation", "reserved"
	case c.Does == DoesCharge:
		return "charges", "charged"
	case c.Does == DoesRefund:
		return "refunds", "refunded"
	case c.Does == DoesGenerate:
		return "asks a model", "answered"
	case c.Does == DoesSend:
		return "sends a message", "sent"
	}
	return "", ""
}

// SendsWebhooks reports whether the service has webhooks.
func (s Service) SendsWebhooks() bool { return s.Webhooks != nil }

// TakesPayments reports whether any call of the service is a stage of a payment.
func (s Service) TakesPayments() bool {
	return slices.ContainsFunc(s.Calls.Entries, func(call yaml.Entry[Call]) bool { return call.Value.Does.IsPayment() })
}
