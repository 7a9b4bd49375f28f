package generated

import (
	"fmt"
	"strings"

	"lostreply/harness/internal/oracle/compare"
)

// Answers returns the --yes and --no flags that answer questions from the ground truth. Like a real owner, it uses the
// significance of each name, but not whether there is a bug. It fails for a question about an unknown name.
func (p Program) Answers(questions []Question) (flags []string, _ error) {
	for _, q := range questions {
		if q.NeedsTime { // `judge` settles it without an answer
			continue
		}
		answer, err := p.answer(q)
		if err != nil {
			return nil, err
		}
		flags = append(flags, answer...)
	}
	return flags, nil
}

// answer returns a --yes or --no flag for each part of a question that `try` asked.
func (p Program) answer(q Question) (flags []string, _ error) {
	for _, s := range q.Subjects {
		matters, err := p.matters(s)
		if err != nil {
			return nil, err
		}
		if matters {
			flags = append(flags, "--yes="+s.Number)
		} else {
			flags = append(flags, "--no="+s.Number)
		}
	}
	return flags, nil
}

// matters reports whether the difference in s is a real anomaly. docs/reference/RULES.md defines the suffixes of its
// name.
func (p Program) matters(s Subject) (bool, error) {
	parsed, _ := compare.ParseException(s.Name)
	name, aspect, _ := strings.Cut(parsed.Subject, ":")
	if isHarmlessAspect(aspect) {
		return false, nil
	}
	worth, isKnown := p.significanceOf(name)
	switch {
	case !isKnown:
		return false, fmt.Errorf("the owner does not know %s: give it a worth in package generated", s.Name)
	case aspect == "rejected" && strings.HasPrefix(s.Text, mailServer):
		// The order is correctly marked paid even if its receipt email is rejected.
		return strings.HasPrefix(name, p.spell("receipts")), nil
	case aspect == "rejected", aspect == "unpaid":
		return worth == Paid, nil
	}
	return worth != Bookkeeping, nil
}

const mailServer = "mail.example.com"

// isHarmlessAspect reports whether a kind of question from `try`, such as "in-flight", never indicates a bug in a
// generated program.
func isHarmlessAspect(aspect string) bool {
	switch aspect {
	case "key": // each service that gets a key honours it
		return true
	case "in-flight": // duplicates are unavoidable at services without idempotency keys
		return true
	case "invented": // no result depends on the exchange rates
		return true
	case "response": // the client reads only the status
		return true
	case "order": // the client waits for each reply
		return true
	case "unreached": // the buyer gets an error, and can try again
		return true
	}
	return strings.HasPrefix(aspect, "instead-of-") // the second provider does take the money
}

// services maps each service to the significance of its calls. An unused Stripe session is harmless, but `try` already
// knows that.
var services = map[string]Significance{
	"stripe": Paid,
	"adyen":  Paid,
	"mollie": Paid,
	"smtp":   Paid,
	"sentry": Bookkeeping,
	"rates":  Bookkeeping,
}

// significanceOf looks up a name such as orders.status, stats[calls], stripe.pay or /order.
func (p Program) significanceOf(name string) (_ Significance, isKnown bool) {
	if strings.HasPrefix(name, "/") { // an HTTP response to the client
		return Result, true
	}
	parts := strings.FieldsFunc(name, func(r rune) bool { return r == '.' || r == '[' })
	for ; len(parts) > 0; parts = parts[:len(parts)-1] {
		if worth, isKnown := p.Names[strings.Join(parts, ".")]; isKnown {
			return worth, true
		}
	}
	service, _, _ := strings.Cut(name, ".")
	worth, isKnown := services[service]
	return worth, isKnown
}
