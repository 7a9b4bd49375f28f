package try

import (
	"strings"
	"testing"

	"lostreply/harness/history"
	"lostreply/harness/scenario"
)

// httpCall is a call that arrived at a service.
func httpCall(method, path string, fields map[string]any) *history.Operation {
	call := &history.Call{Kind: history.RequestCall, Fields: fields}
	if method == "GET" {
		call.Kind = history.ReadCall
	}
	return &history.Operation{Command: history.Command{Verb: method, Object: path}, Call: call}
}

// The worker queries the service, and then sends a mail twice.
func TestStatusQueryMakesARepeatInconclusive(t *testing.T) {
	t.Parallel()
	post := httpCall("POST", "/email", map[string]any{"Tag": "receipt-1", "Count": "1", "customer": "cus_17"})
	post.Call.Name = "email"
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
		get := httpCall("GET", each.path, each.asked)
		r := observation{calls: map[string][]*history.Operation{each.service: {get, post, get, post}}}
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
