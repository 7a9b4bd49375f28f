package initialize

import (
	"fmt"
	"net/http"
	"path/filepath"
	"slices"
	"strings"

	"lostreply/fakes/provider"
	"lostreply/harness/history"
	"lostreply/harness/internal/initialize/draft"
	"lostreply/harness/internal/initialize/project"
	"lostreply/harness/internal/items"
	"lostreply/harness/scenario"
	"lostreply/harness/scenario/yaml"
)

// checkPayments returns a NeedsInput error if the webhooks of a job's run fail, or if the buyer's payment has no
// effect. It also notes which parts of the payment flow are not tested.
func (s *session) checkPayments(job draft.Job) error {
	h := job.Run
	sendsItsOwn := h.Any(func(op *history.Operation) bool { return op.Sent != nil && op.Sent.IsEvent })
	for _, service := range s.system.Loaded().Services.Entries {
		if err := s.checkWebhooks(job, service.Name, service.Value, sendsItsOwn); err != nil {
			return err
		}
		s.noteMissingAmounts(h, service.Name, service.Value)
		if !sendsItsOwn {
			s.noteUntestedPayment(h, service.Name, service.Value)
			s.noteUnusedEndpoint(h, service.Name, service.Value)
		}
	}
	purchase := h.Purchase()
	if purchase == nil || !isOwn(job, purchase) {
		return nil
	}
	followsPurchase := func(op *history.Operation) bool { return op.ID > purchase.ID }
	onlySavesCard := purchase.Call.IsFree() && purchase.Call.Subscription == nil // which needs no record
	if !onlySavesCard && !slices.ContainsFunc(s.changesOf(job), followsPurchase) {
		return project.NeedsInputf(
			"the buyer pays, but your program changes nothing after that, although there was no fault.%s\n%s\n"+
				"If your success page creates the order, follow the redirects, as curl -L does",
			s.workersOutput(job), s.ignoredPurchaseAdvice(h, purchase),
		)
	}
	if purchase.Observed && purchase.Call.Status == http.StatusSeeOther {
		s.notTested("your success page (let the job open the payment page with curl -L)")
	}
	return nil
}

// ignoredPurchaseAdvice says why no webhook may have made the program act on a purchase.
func (s *session) ignoredPurchaseAdvice(h history.History, purchase *history.Operation) string {
	name, system := purchase.To, s.system.Loaded()
	service, _ := yaml.Get(system.Services, name)
	var events []string
	for _, op := range h.Deliveries() {
		event := fmt.Sprintf("%s (status %d)", op.Webhook.Type, op.Status)
		hasArrived := op.Worker == service.DisplayName(name) && op.To != ""
		if hasArrived && op.ID > purchase.ID && !slices.Contains(events, event) {
			events = append(events, event)
		}
	}
	switch {
	case len(events) > 0:
		return fmt.Sprintf("It got these webhooks: %s. If it expects another event or other fields, %s",
			strings.Join(events, ", "), eventRemedy(name, service))
	case len(system.EndpointsOf(name)) > 0:
		return "It got no webhook after the payment. If it expects one, " + eventRemedy(name, service)
	}
	return "If a webhook creates the order, give its address with --webhook"
}

// eventRemedy says where a service's events are defined, as the end of a sentence.
func eventRemedy(name string, service scenario.Service) string {
	switch {
	case service.IsStripe:
		return "see docs/guides/STRIPE.md"
	case project.IsBuiltIn(name):
		return "extend the built-in service in " + serviceFile(name) + " (see docs/guides/PROVIDERS.md)"
	}
	return "check `event`, `fields` and `webhooks` in " + serviceFile(name) +
		". A field is omitted if its placeholder has no value (see docs/guides/PROVIDERS.md#placeholders)"
}

func serviceFile(name string) string { return filepath.Join(scenario.ServicesFolder, name+".yaml") }

func (s *session) workersOutput(job draft.Job) string {
	return s.outputExcerpt(job.Run, programsOf(job))
}

// checkWebhooks returns a NeedsInput error if a service's webhooks fail in a job's run. If the user has given
// no address, the program may have named one that belongs to another application, so that is only a note.
func (s *session) checkWebhooks(job draft.Job, name string, service scenario.Service, sendsItsOwn bool) error {
	sender := service.DisplayName(name)
	own := job.Run.Where(func(op *history.Operation) bool { return op.Webhook != nil && op.Worker == sender })
	failed, hasAddress := undelivered(own), len(s.system.Loaded().EndpointsOf(name)) > 0
	switch {
	case len(failed) == 0:
	case failed[0].To == "" && !hasAddress:
		s.notTested(fmt.Sprintf("%s's webhooks, as none of your programs serves %s", sender, failed[0].Object))
		return nil
	case failed[0].To == "":
		return project.NeedsInputf(
			"%s can't deliver its webhooks: none of your programs listens at the address of %s. "+
				"Change the port in --webhook",
			sender,
			failed[0].Object,
		)
	case len(failed) == len(own.Operations) && !sendsItsOwn && (hasAddress || service.TakesPayments()):
		advice := s.webhookAdvice(failed[0], name, service)
		if slices.Contains(s.system.Loaded().SendersTo(s.sharedEndpoint()), name) {
			advice += ". If the endpoint is for another provider, name that one:  --webhook SERVICE=ADDRESS"
		}
		return project.NeedsInputf("no webhook of %s succeeds, although there was no fault: %s gets %d.%s\n%s",
			sender, failed[0].Label(), failed[0].Status, s.workersOutput(job), advice)
	}
	for _, op := range failed {
		if failsHandler(op) {
			return project.NeedsInputf("your program fails at each delivery of %s, although there was no fault.%s\n%s",
				op.Webhook.Type, s.workersOutput(job), s.bodyAdvice(op, name, service))
		}
		s.notTested(fmt.Sprintf("the webhook %s, which gets %d even without a fault", op.Webhook.Type, op.Status))
	}
	return nil
}

// sharedEndpoint returns the first --webhook that names no single sender, and so defaults to the payment providers. It
// returns "" if there is none.
func (s *session) sharedEndpoint() string {
	system := s.system.Loaded()
	for _, address := range system.Webhooks {
		if len(system.SendersTo(address)) != 1 {
			return address
		}
	}
	return ""
}

// noteUnusedEndpoint notes if no webhook arrives in h, and --webhook may have been meant for a
// message provider that the job calls.
func (s *session) noteUnusedEndpoint(h history.History, name string, service scenario.Service) {
	needsName := service.SendsWebhooks() && service.Webhooks.URL.Value == "" && !service.TakesPayments()
	if needsName && s.sharedEndpoint() != "" && len(h.Calls(name)) > 0 && len(h.Deliveries()) == 0 {
		s.notTested(fmt.Sprintf("%s's webhooks (--webhook %s=ADDRESS sends them)", service.DisplayName(name), name))
	}
}

// failsHandler reports whether a delivery gets a 5xx or no response, as opposed to a deliberate rejection.
func failsHandler(op *history.Operation) bool {
	return op.Status == 0 || op.Status >= http.StatusInternalServerError
}

// webhookAdvice says what to check if all of a service's webhooks fail. op is the first delivery.
func (s *session) webhookAdvice(op *history.Operation, name string, service scenario.Service) string {
	delivery, advice := service.Webhooks, "Check the path in --webhook"
	if failsHandler(op) {
		advice = s.bodyAdvice(op, name, service)
	} else if delivery.URL.Value != "" {
		advice = "Check the webhook URL in your program's call"
	}
	switch patterns := strings.Join(delivery.Secret, " or "); {
	case delivery.Sign == nil:
	case !s.hasVariable(op.To, delivery.Secret): // also after a 5xx: many SDKs throw at a wrong signature
		return fmt.Sprintf("No variable matches %s, in the environment or in .env. Put the signing secret into such "+
			"a variable, or name yours as `webhooks: {secret: NAME}` in %s.\n%s", patterns, serviceFile(name), advice)
	case !failsHandler(op):
		advice += ". Each event is signed with the variable that matches " + patterns +
			", in the environment or in .env. If your program has its secret elsewhere, put it into such a variable too"
	}
	return advice
}

// bodyAdvice shows the redacted body of a delivery on one line, and says where to change it.
func (s *session) bodyAdvice(op *history.Operation, name string, service scenario.Service) string {
	advice := "If the event lacks a field, " + eventRemedy(name, service)
	request, _ := op.Request.Content()
	if _, body, isKept := strings.Cut(s.system.Conceal(request), "\n\n"); isKept {
		return fmt.Sprintf("The body of %s was:\n  %s\n%s",
			op.Webhook.Type, strings.Join(strings.Fields(body), " "), advice)
	}
	return advice
}

// hasVariable reports whether a variable that a program may read matches any pattern: see scenario.System.ValuesOf.
func (s *session) hasVariable(program string, patterns []string) bool {
	system := s.system.Loaded()
	definition, _ := yaml.Get(system.Programs, program)
	var environment []string
	for _, each := range definition.Env.Entries {
		environment = append(environment, each.Name+"="+each.Value.Value)
	}
	return slices.ContainsFunc(patterns, func(each string) bool { return len(system.ValuesOf(each, environment)) > 0 })
}

// noteMissingAmounts notes each of the user's calls whose `amount` names a field that none of
// its requests with a body has. If that is a typo, a partial refund counts as a full one, and the refusal of its
// duplicate hides a bug. It can't be an error, because a full refund looks the same.
func (s *session) noteMissingAmounts(h history.History, name string, service scenario.Service) {
	for _, each := range service.Calls.Entries {
		field := each.Value.Amount
		if field == "" || each.Value.IsBuiltIn {
			continue
		}
		var hasBody, hasField bool
		for _, op := range h.Calls(name) {
			if op.Call.Name == each.Name {
				hasBody = hasBody || op.Call.Body != ""
				hasField = hasField || provider.Field(op.Call.Fields, field) != nil
			}
		}
		if hasBody && !hasField {
			s.notTested(fmt.Sprintf("partial amounts in %s, whose requests lack the field %s (check `amount` in %s)",
				scenario.CallName(name, each.Name), field, serviceFile(name)))
		}
	}
}

// noteUntestedPayment notes if the job starts a payment at a service, but gets none of its
// webhooks or no buyer pays.
func (s *session) noteUntestedPayment(h history.History, name string, service scenario.Service) {
	var offers, pays bool
	for _, op := range h.Where((*history.Operation).HasChangedService).Calls(name) {
		call, _ := yaml.Get(service.Calls, op.Call.Name)
		offers = offers || call.Does == scenario.DoesOffer
		pays = pays || call.Does.TakesMoney() || op.Call.Subscription != nil
	}
	sender := service.DisplayName(name)
	hasWebhooks := h.Any(func(op *history.Operation) bool { return op.Webhook != nil && op.Worker == sender })
	needsAddress := service.SendsWebhooks() && service.Webhooks.URL.Value == "" && !hasWebhooks
	switch {
	case (offers || pays) && needsAddress && len(s.system.Loaded().EndpointsOf(name)) == 0:
		s.notTested(sender + "'s webhooks (--webhook localhost:PORT/PATH says where your program gets them)")
	case offers && !pays && h.Purchase() == nil:
		s.notTested("the buyer's payment (let the job open the payment page, or end with a response that has its URL)")
	}
}

// undelivered returns the delivery attempts of the webhook events that never got a 2xx response.
func undelivered(h history.History) []*history.Operation {
	deliveries := h.Deliveries()
	return items.Filter(deliveries, func(op *history.Operation) bool {
		return !slices.ContainsFunc(deliveries, func(other *history.Operation) bool {
			return other.Webhook.ID == op.Webhook.ID && scenario.IsSuccess(other.Status)
		})
	})
}
