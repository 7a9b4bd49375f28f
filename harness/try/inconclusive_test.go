package try

import (
	"strings"
	"testing"

	"lostreply/fakes"
	"lostreply/harness/scenario"
)

// The worker queries the service, and then sends a mail twice.
func TestStatusQueryMakesARepeatInconclusive(t *testing.T) {
	t.Parallel()
	post := fakes.Record{Kind: fakes.RequestRecord, Call: "email", Method: "POST", Path: "/email", Fields: map[string]any{
		"Tag": "receipt-1", "Count": "1", "customer": "cus_17",
	}}
	for name, each := range map[string]struct {
		service, path string
		asked         map[string]any
		inconclusive  bool
	}{
		"about the mail":             {"postmark", "/messages", map[string]any{"tag": "receipt-1"}, true},
		"by another name":            {"postmark", "/messages", map[string]any{"about": "receipt-1"}, true},
		"by a number":                {"postmark", "/messages", map[string]any{"count": "1"}, true},
		"how many":                   {"postmark", "/messages", map[string]any{"page": "1"}, false},
		"about the customer":         {"postmark", "/customers/cus_17", map[string]any{"id": "cus_17"}, false},
		"a service that we know all": {"stripe", "/v1/cards", map[string]any{"customer": "cus_17"}, false},
	} {
		get := fakes.Record{Kind: fakes.ReadRecord, Method: "GET", Path: each.path, Fields: each.asked}
		r := observation{calls: map[string][]fakes.Record{each.service: {get, post, get, post}}}
		shop := &trial{loaded: &scenario.System{}, jobRun: r}
		reason := shop.guessedReply(&r, each.service+".email")
		if (reason != "") != each.inconclusive {
			t.Errorf("it asks %s: inconclusive is %v, want %v", name, reason != "", each.inconclusive)
		}
		if each.inconclusive && !strings.Contains(reason, `--answer 'GET /messages={"FIELD": ${count}}'`) {
			t.Errorf("it asks %s: %q does not say how to answer", name, reason)
		}
	}
}
