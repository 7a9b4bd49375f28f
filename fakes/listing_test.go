package fakes_test

import (
	"encoding/json"
	"net/url"
	"strings"
	"testing"
	"time"

	"lostreply/harness/fault"
	"lostreply/harness/history"
	"lostreply/harness/scenario"
)

func newStripe(t *testing.T) *testService {
	t.Helper()
	return serve(t, "stripe", scenario.BuiltIn("stripe"), nil, holdNothing{})
}

func TestListsAndSearchesShowWhatWasCreated(t *testing.T) {
	s := newStripe(t)
	s.gate.Start = time.Unix(1000, 0)
	for _, path := range []string{
		"/v1/payment_intents?amount=100&confirm=true&customer=cus_a&metadata[order]=7",
		"/v1/payment_intents?amount=200&customer=cus_a&metadata[order]=8&description=Ann's+Hat",
		"/v1/payment_intents?amount=300&customer=cus_b",
		"/v1/payment_intents/pi_3/confirm",
		"/v1/payment_intents/pi_1?metadata[note]=x",
		"/v1/refunds?payment_intent=pi_1",
		"/v1/customers", "/v1/customers", "/v1/checkout/sessions",
	} {
		s.call("POST", path, "")
	}
	s.call("DELETE", "/v1/customers/cus_1", "")
	search := func(query string) string { return "payment_intents/search?query=" + url.QueryEscape(query) }
	for path, want := range map[string]string{
		"payment_intents": "pi_3 pi_2 pi_1",
		"payment_intents?customer=cus_a&expand[]=x":   "pi_2 pi_1",
		"payment_intents?customer=cus_c":              "",
		"payment_intents?limit=2&status=all":          "pi_3 pi_2 more",
		"payment_intents?limit=2&starting_after=pi_2": "pi_1",
		"payment_intents?limit=1&ending_before=pi_1":  "pi_2 more",
		"payment_intents?created[gte]=1000":           "pi_3 pi_2 pi_1",
		"payment_intents?created[gt]=1000":            "",
		"charges":                                     "ch_2 ch_1",
		"charges?payment_intent=pi_1":                 "ch_1",
		// it has asked for the last two, which are from before the run
		"customers":                                  "cus_2 cus_b cus_a",
		"checkout/sessions":                          "cs_1",
		"transfers?destination=acct_1":               "",
		"refunds?payment_intent=pi_1":                "re_1",
		"refunds?charge=ch_1":                        "re_1",
		"customers/cus_2/sources":                    "guessed",
		"charges/ch_1":                               "",
		"payouts/po_9":                               "guessed",
		search(`metadata['order']:'7'`):              "pi_1",
		search(`metadata["order"]:null`):             "pi_3",
		search(`status:"SUCCEEDED" AND amount>100`):  "pi_3",
		search(`-status:'succeeded' amount<=200`):    "pi_2",
		search(`amount:100 OR description~'n\'s h'`): "pi_2 pi_1",
		search(`amount>0`) + "&page=pi_3":            "pi_2 pi_1",
		search(`what is this`):                       "guessed",
	} {
		var page struct {
			Data    []struct{ ID string }
			HasMore bool `json:"has_more"`
		}
		if err := json.Unmarshal([]byte(s.call("GET", "/v1/"+path, "").body), &page); err != nil {
			t.Fatal(err)
		}
		var got []string
		for _, object := range page.Data {
			got = append(got, object.ID)
		}
		if page.HasMore {
			got = append(got, "more")
		}
		if journal := s.Journal(); !journal[len(journal)-1].Recalled {
			got = append(got, "guessed")
		}
		if strings.Join(got, " ") != want {
			t.Errorf("%s: %q, want %q", path, got, want)
		}
	}
}

func TestAKeyIsInUseOnlyWhileItsReplyIsHeld(t *testing.T) {
	const defined = `calls:
  send: {post: /send, key: {header: Idempotency-Key, in_use: 409}}`
	for _, each := range []struct {
		phase     history.Phase
		end       func(fault.Target)
		meanwhile int
	}{
		{history.Request, fault.Target.Release, 200},
		{history.Reply, fault.Target.Release, 409},
		{history.Reply, fault.Target.Sever, 409},
		{history.Reply, fault.Target.Blackhole, 409},
	} {
		policy := newHoldAt("push.send", each.phase)
		s := newTestService(t, "push", defined, "", policy)
		s.begin("POST", "/send", "{}", "Idempotency-Key", "k")
		s.awaitReached(policy.breakpoint)
		meanwhile := s.call("POST", "/send", "{}", "Idempotency-Key", "k")
		s.resolve(policy.breakpoint, each.end)
		s.awaitDone(policy.breakpoint)
		expectReply(t, s.call("POST", "/send", "{}", "Idempotency-Key", "k"), 200, `{"id":"push-msg-0001"}`)
		if meanwhile.status != each.meanwhile || s.Counts().Effects != 1 {
			t.Errorf("held at its %s: status %d, %+v", each.phase, meanwhile.status, s.Counts())
		}
	}
}
