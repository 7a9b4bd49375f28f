package scenario

import (
	"cmp"
	"slices"
	"strings"

	"lostreply/harness/scenario/yaml"
)

// The first words of the placeholders in templates, by where they have a value.
var (
	anywhereNames = []string{"call", "now"}
	factNames     = []string{
		"id", "kind", "state", "amount", "currency", "refunded", "remaining", "created", "updated", "expires", "all",
	}
	listNames    = []string{"objects", "count"}
	signingNames = []string{"body", "url", "form", "crc32", "secret"}
	otherNames   = []string{"object", "event", "signature", "certificate"}
)

// ObjectPlaceholders returns the first words of the placeholders in a template about one of the service's objects.
func (s Service) ObjectPlaceholders() []string {
	return slices.Concat(factNames, yaml.Names(s.Objects), []string{"object"})
}

// providerCheck validates what provider.go defines.
type providerCheck struct {
	*problemList
	service Service
}

func (p *problemList) validateProvider(service Service) {
	c := providerCheck{p, service}
	for _, entry := range service.Calls.Entries {
		c.meaning(entry)
		if !service.IsStripe {
			c.behavior(entry)
		} else if entry.Value.IsModeled() || entry.Value.Decline != nil && !entry.Value.IsPage() {
			c.addf(entry.At, "Stripe's objects and declines are built in: use answer to change a response")
		}
	}
	for _, entry := range service.Objects.Entries {
		c.object(entry)
	}
	c.refusal(service.Decline, true)
	c.refusal(service.Missing, false)
	if service.Webhooks != nil {
		c.delivery(service.Webhooks)
	}
}

func (c providerCheck) meaning(entry yaml.Entry[Call]) {
	call := entry.Value
	isUndoing := call.Does == DoesRefund || call.Does == DoesCancel
	for _, name := range call.Undoes {
		c.mustBeOneOf("call", name, yaml.Names(c.service.Calls))
	}
	switch {
	case len(call.Undoes) > 0 && !isUndoing:
		c.addf(entry.At, "%s undoes a call: add does: refund or does: cancel", entry.Name)
	case len(call.Undoes) == 0 && call.Does == DoesRefund && c.service.charges():
		c.addf(entry.At, "which calls does %s refund? add undoes: [NAME]", entry.Name)
	case call.Amount != "" && c.service.Unit == "":
		c.addf(entry.At, "in which unit is %s? add unit: major (49.00) or unit: minor (4900) to the service",
			call.Amount)
	case call.IsRead() && call.Does != "" && !call.Does.IsSafe():
		c.addf(entry.At, "a GET can't %s: if it is the page on which the buyer pays, add buyer: {}", call.Does)
	}
}

func (s Service) charges() bool {
	return slices.ContainsFunc(s.Calls.Entries, func(e yaml.Entry[Call]) bool { return e.Value.Does == DoesCharge })
}

func (c providerCheck) behavior(entry yaml.Entry[Call]) {
	call := entry.Value
	hasTarget := call.Object.Value != ""
	moves := call.To.Value != "" || call.Partly.Value != "" || call.Updates
	switch {
	case hasTarget:
		c.target(entry)
	case moves || len(call.From) > 0 || call.Otherwise != nil || len(call.WhenIn.Entries) > 0:
		c.addf(entry.At, "which object is %s about? add object: KIND, or for a new one, creates: {KIND: STATE}",
			entry.Name)
	}
	if (call.IsRead() || call.Does == DoesRead) && (moves || len(call.Creates.Entries) > 0) {
		c.addf(entry.At, "%s only reads, so it can't create or change an object: remove creates, to and updates",
			entry.Name)
	}
	c.creates(call.Creates)
	c.refusal(call.Decline, hasTarget)
	c.refusal(call.Otherwise, hasTarget)

	names := append(c.namesIf(hasTarget || len(call.Creates.Entries) > 0), "certificate")
	if call.Lists != nil {
		names = append(names, listNames...)
		c.mustBeOneOf("object", call.Lists.Of, yaml.Names(c.service.Objects))
		c.template(call.Lists.Item, c.namesIf(true))
	}
	c.template(call.Returns, names)
	if call.IsPage() {
		c.page(&call)
	}
}

// target validates what a call says about an existing object.
func (c providerCheck) target(entry yaml.Entry[Call]) {
	call := entry.Value
	states := append([]yaml.Text{call.To, call.Partly}, call.From...)
	for _, each := range call.WhenIn.Entries {
		states = append(states, yaml.Text{At: each.At, Value: each.Name})
		c.refusal(&each.Value, true)
		if len(call.From) == 0 || slices.Contains(call.From.Values(), each.Name) {
			c.addf(each.At, "the call is allowed in the state %s: list only other states under from", each.Name)
		}
	}
	c.states(call.Object, states...)
	_, paths := call.Method()
	if call.Ref == "" && slices.ContainsFunc(paths, func(path string) bool { return !strings.Contains(path, "{id}") }) {
		c.addf(entry.At, "where is the id of the %s? write {id} in the path, or name its field with ref", call.Object)
	}
	if call.Partly.Value != "" && call.Does != DoesRefund && call.Does != DoesCharge {
		c.addf(call.Partly.At, "partly is for refunds and captures: add does: refund or does: charge, or remove it")
	}
}

func (c providerCheck) page(call *Call) {
	switch at := call.Buyer.At; {
	case len(call.Get) == 0:
		c.addf(at, "the buyer opens a page with a GET: give its path as get")
	case len(call.From) == 0 || call.To.Value == "" || slices.Contains(call.From.Values(), call.To.Value):
		c.addf(at, "what does the buyer pay for? add object, and two different states, such as from: open and to: paid")
	case !slices.Contains([]Purpose{DoesCharge, DoesAuthorize, DoesApprove}, call.Does):
		c.addf(at, "does the buyer's money move? add does: charge, authorize or approve")
	}
	for _, each := range call.Buyer.Redirect {
		c.text(each.At, each.Value, c.namesIf(true))
	}
	for _, each := range call.Buyer.Query.Entries {
		c.text(each.At, each.Value, c.namesIf(true))
	}
}

// states reports an unknown kind, or those of the given states that it lacks.
func (c providerCheck) states(kind yaml.Text, states ...yaml.Text) {
	c.mustBeOneOf("object", kind, yaml.Names(c.service.Objects))
	object, exists := yaml.Get(c.service.Objects, kind.Value)
	for _, state := range states {
		if exists && state != (yaml.Text{}) {
			c.mustBeOneOf("state", state, yaml.Names(object.States))
		}
	}
}

func (c providerCheck) creates(states yaml.Map[yaml.Text]) {
	for _, each := range states.Entries {
		c.states(yaml.Text{At: each.At, Value: each.Name}, each.Value)
	}
}

func (c providerCheck) refusal(refusal *Refusal, hasTarget bool) {
	if refusal == nil {
		return
	}
	c.creates(refusal.Creates)
	c.template(refusal.Body, c.namesIf(hasTarget || len(refusal.Creates.Entries) > 0))
	c.events(refusal.At, refusal.Event)
	if len(refusal.Event) > 0 && !hasTarget {
		c.addf(refusal.At, "the event has no object: use creates, and give the new object's state the event")
	}
	if IsSuccess(refusal.Status) && !refusal.Body.Given() && len(refusal.Creates.Entries) == 0 {
		c.addf(refusal.At, "how does a program tell this %d from a success? add body or creates", refusal.Status)
	}
}

func (c providerCheck) events(at yaml.Position, events Strings) {
	if len(events) > 0 && c.service.Webhooks == nil {
		c.addf(at, "how is %s sent? add webhooks to the service", events[0])
	}
}

func (c providerCheck) object(entry yaml.Entry[Object]) {
	object, kind := entry.Value, yaml.Text{At: entry.At, Value: entry.Name}
	switch {
	case slices.Contains(slices.Concat(anywhereNames, factNames, listNames, signingNames, otherNames), entry.Name):
		c.addf(entry.At, "${%s} has another meaning: rename the object", entry.Name)
	case len(object.States.Entries) == 0:
		c.addf(entry.At, "%s has no state: add one, such as states: {active: {}}", entry.Name)
	case len(object.Fields.Entries) == 0:
		c.addf(entry.At, `%s has no fields: add some, such as fields: {id: "${id}", status: "${state}"}`, entry.Name)
	}
	_, isValid := c.service.ParseAmount(object.Amount.Source, object.Currency)
	if object.Amount.Given() && (!isValid || c.service.Unit == "") {
		c.addf(object.Amount.At, "expected 49.00 if the service has unit: major, or 4900 if it has unit: minor")
	}
	c.states(kind, object.Assume)
	c.payload(object.Webhook)

	isItself := func(name string) bool { return name == "object" || name == entry.Name }
	names := slices.DeleteFunc(c.namesIf(true), isItself)
	c.template(yaml.Value{Data: object.Fields}, names)
	for _, each := range object.States.Entries {
		state := each.Value
		c.template(yaml.Value{Data: state.Fields}, names)
		c.events(each.At, state.Event)
		c.states(kind, state.Then)
		if state.After > 0 && state.Then.Value == "" {
			c.addf(each.At, "what happens after %s? add then: STATE", yaml.DurationText(state.After))
		}
		for range len(object.States.Entries) {
			state, _ = yaml.Get(object.States, state.Then.Value)
		}
		if state.Then.Value != "" {
			c.addf(each.At, "a %s in the state %s never stops changing: remove a then", entry.Name, each.Name)
		}
	}
}

func (c providerCheck) payload(payload Payload) {
	c.text(payload.URL.At, payload.URL.Value, c.namesIf(true))
	c.template(payload.Body, append(c.namesIf(true), "event", "signature"))
}

func (c providerCheck) delivery(delivery *Delivery) {
	c.payload(delivery.Payload)
	isInBody := strings.Contains(delivery.Body.String(), "${signature}")
	switch {
	case delivery.Sign != nil && len(delivery.Secret) == 0:
		c.addf(delivery.At, "which of the program's variables has the signing secret? add secret: NAME")
	case delivery.Sign != nil:
		c.signing(&delivery.Sign.SigningRules, append(c.namesIf(true), "event"), isInBody)
	case isInBody || len(delivery.Secret) > 0:
		c.addf(delivery.At, "how are the webhooks signed? add sign")
	}
}

// Validate returns the errors of rules that sign a request outside a service, where there is no object.
func (r *SigningRules) Validate() yaml.Problems {
	c := providerCheck{problemList: &problemList{}}
	c.signing(r, []string{"now", "event"}, false)
	return c.list
}

func (c providerCheck) signing(rules *SigningRules, names []string, isInBody bool) {
	names = slices.Concat(names, signingNames)
	c.text(rules.At, rules.Text, names)
	isSent := isInBody
	for _, header := range rules.Headers.Entries {
		c.validateHeader(header.At, header.Name)
		c.text(header.At, header.Value, append(names, "signature"))
		isSent = isSent || strings.Contains(header.Value, "${signature}") || strings.Contains(header.Value, "${secret}")
	}
	if !isSent {
		c.addf(rules.At, `where does the signature go? add headers, such as {X-Signature: "${signature}"}`)
	}
	if isInBody && strings.Contains(cmp.Or(rules.Text, "${body}"), "${body}") {
		c.addf(rules.At, "a signature in the body can't cover the body: list the signed values in text")
	}
}

// namesIf returns the first words of the placeholders in a template, with or without an object.
func (c providerCheck) namesIf(hasObject bool) []string {
	if hasObject {
		return slices.Concat(anywhereNames, c.service.ObjectPlaceholders())
	}
	return slices.Clone(anywhereNames)
}

// template reports the placeholders of a JSON template that can't have a value. names lists the valid first words.
func (c providerCheck) template(template yaml.Value, names []string) {
	switch data := template.Data.(type) {
	case string:
		c.text(template.At, data, names)
	case []yaml.Value:
		for _, item := range data {
			c.template(item, names)
		}
	case yaml.Map[yaml.Value]:
		for _, field := range data.Entries {
			c.template(field.Value, names)
		}
	}
}

func (c providerCheck) text(at yaml.Position, text string, names []string) {
	for _, name := range Placeholders(text) {
		words := strings.Split(name, ".")
		for i, valid := 0, names; i < len(words) && valid != nil; i++ {
			if !slices.Contains(valid, words[i]) {
				c.addf(at, "${%s}: %s", name, yaml.Unknown("name", words[i], valid))
				break
			}
			valid = c.wordsAfter(words[i])
		}
	}
}

// wordsAfter returns what can follow a word in a placeholder, or nil if any field can.
func (c providerCheck) wordsAfter(word string) []string {
	switch {
	case word == "call" || word == "object" || word == "objects" || slices.Contains(yaml.Names(c.service.Objects), word):
		return nil
	case word == "all":
		return yaml.Names(c.service.Objects)
	case word == "event":
		return []string{"id", "type", "created"}
	case word == "now" || word == "created" || word == "updated" || word == "expires":
		return []string{"unix", "millis", "rfc2822"}
	}
	return []string{"text", "number"}
}
