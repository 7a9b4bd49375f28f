package project

import (
	"strings"
	"testing"

	"lostreply/harness/history"
	"lostreply/harness/internal/runner/route"
	"lostreply/harness/internal/sandbox/secret"
	"lostreply/harness/scenario"
	"lostreply/harness/scenario/yaml"
)

func TestEachHostHasItsOwnService(t *testing.T) {
	t.Parallel()
	s := &System{secrets: secret.Of(nil)}
	yaml.Set(&s.described.Programs, "worker", scenario.Program{})
	for _, each := range [][2]string{
		{"api.my-shop.example", "my_shop"}, {"auth.my-shop.example", "auth_my_shop_example"},
		{"auth.my.shop.example", "shop"}, {"auth-my.shop.example", "auth_my_shop_example_2"},
		{"api.post.co.uk", "post"}, {"api.bank.co.uk", "bank"}, {"api.my-shop.example", "my_shop"},
		{"api.worker.example", "api_worker_example"}, {"10.0.0.7", "10_0_0_7"}, {"billing", "billing"},
	} {
		if got := s.serviceAt(route.RefusedConnection{Host: each[0], Port: 443}); got != each[1] {
			t.Errorf("%s is the service %s, want %s", each[0], got, each[1])
		}
	}
}

func TestEachPathHasItsOwnCall(t *testing.T) {
	t.Parallel()
	s := &System{secrets: secret.Of(nil)}
	for path := range strings.FieldsSeq("/v1/payment_intents /v1/shipping_labels /v2/shipping_labels /v1/a/7 /v1/a/8") {
		s.addCall("shop", history.Command{Verb: "POST", Object: path})
	}
	service, _ := yaml.Get(s.described.Services, "shop")
	got := strings.Join(yaml.Names(service.Calls), " ")
	if got != "payment_intents shipping_labels shipping_labels_2 a" {
		t.Errorf("the calls are %s", got)
	}
}

// A worker sends an alert when its charge is refused, and the run ends before the request is complete.
func TestACutOffConnectionIsNotIgnored(t *testing.T) {
	var s System
	isUnfaked, err := s.addRefused(route.RefusedConnection{Host: "alerts.example", Port: 443}, true)
	if isUnfaked || err != nil {
		t.Errorf("it is ignored from now on, although it may speak HTTP (error: %v)", err)
	}
}

func TestAnAnswerThatOnlyAFaultNeeds(t *testing.T) {
	t.Parallel()
	for key, want := range map[string]string{
		"GET /charges/*": "pay", "GET /labels": "post", "GET /other": "", "GET api.pay.example/charges": "",
	} {
		s := openWith(t, t.TempDir(), Flags{
			Programs: []Program{{Name: "worker", Command: "true"}}, Answers: map[string]string{key: `{"found": 1}`},
		})
		for name, path := range map[string]string{"pay": "/charges", "post": "/labels"} {
			call := route.RefusedConnection{Host: "api." + name + ".example", Port: 443, Request: commandOf("POST", path)}
			run := history.History{Operations: []*history.Operation{{To: name}}}
			_, err := s.AddCalls(run, []route.RefusedConnection{call}, false, t.Logf)
			must(t, err)
		}
		notes, err := s.AddUnusedAnswers()
		must(t, err)
		var got string
		for _, name := range []string{"pay", "post"} {
			if service, _ := yaml.Get(s.described.Services, name); len(service.Calls.Entries) == 2 {
				got += name
			}
		}
		if got != want || len(notes) != 1 || strings.Contains(notes[0], "dropped") != (want == "") {
			t.Errorf("%s goes to %q, want %q, with the notes %q", key, got, want, notes)
		}
	}
}
