package draft

import (
	"net/http"
	"slices"
	"testing"

	"lostreply/harness/history"
	"lostreply/harness/internal/entity"
	"lostreply/harness/internal/faultkind"
	"lostreply/harness/internal/historytest"
	"lostreply/harness/internal/property"
	"lostreply/harness/internal/runner/step"
	"lostreply/harness/scenario"
)

// These tests give the checks of a draft the histories of correct and broken programs.

// verdictOf returns the outcome of a draft that holds for a history, "ok" if it has no outcomes, or "red".
func verdictOf(t *testing.T, app Application, f *file, h history.History, kind string) string {
	t.Helper()
	text := f.text(app, "draft")
	s, err := load(t, app, text)
	if err != nil {
		t.Fatalf("%v\n%s", err, text)
	}
	fails := func(c step.Check) bool { return !holds(t, c, h, kind) }
	verdict := "ok"
	for _, each := range s.Expect {
		switch action := each.Action.(type) {
		case *step.Check:
			if fails(*action) {
				return "red"
			}
		case *step.Any:
			verdict = "red"
			for _, outcome := range slices.Backward(action.Outcomes.Entries) {
				if !slices.ContainsFunc(outcome.Value, fails) {
					verdict = outcome.Name
				}
			}
		}
	}
	return verdict
}

func holds(t *testing.T, c step.Check, h history.History, kind string) bool {
	t.Helper()
	if c.Never.Value != "" {
		run := property.Run{History: h}
		if kind != "" {
			run.Faults = []scenario.InjectedFault{{Kind: kind}}
		}
		violations, err := run.Violations(t.Context(), property.Query(c.Never.Value))
		if err != nil {
			t.Fatalf("%s: %v", c.Title, err)
		}
		return len(violations.Rows) == 0
	}
	state := entity.State{}
	for _, each := range c.With.Entries {
		state[each.Name] = each.Value
	}
	r := newRun(h)
	count, allowed := len(r.selected(c.Effects.Value, state)), c.Count.Amount
	if c.Journal.Value != "" {
		count, allowed = len(r.effectsOf(c.Journal.Value)), c.Count.ByName.Entries[0].Value
	}
	return int64(count) >= allowed.Min && (allowed.Max == nil || int64(count) <= *allowed.Max)
}

// shop builds the history of a server with one order and one product.
type shop struct {
	*historytest.Builder
	server  *worker
	clients map[string]*worker
	stock   int
}

func shopRun(do func(*shop)) history.History {
	s := &shop{Builder: historytest.New(), clients: map[string]*worker{}, stock: 20}
	s.Seed("products", 1, fields{"stock": s.stock})
	s.Seed("orders", 1, fields{"status": "open"})
	s.Mark(submittedMark)
	s.server = s.Start("worker")
	s.Mark(PreparedMark)
	do(s)
	s.Mark(endMark)
	return s.History()
}

// serve handles a request of a client with some actions.
func (s *shop) serve(client, route string, status int, actions ...func(*shop)) {
	if s.clients[client] == nil {
		s.clients[client] = s.Start(client)
	}
	request := s.clients[client].Request("worker", route)
	for _, each := range actions {
		each(s)
	}
	s.Respond(request, status, "")
}

func reserve(s *shop) { s.stock--; s.server.Update("products", 1, fields{"stock": s.stock}) }
func restock(s *shop) { s.stock++; s.server.Update("products", 1, fields{"stock": s.stock}) }
func charge(s *shop)  { s.server.Call("stripe.pay", "", nil) }
func email(s *shop)   { s.server.Call("smtp.send", "", nil) }
func count(s *shop) {
	s.server.Insert("rate_limits", len(s.History().Effects), fields{"address": "10.0.0.1"})
}

func becomes(status string) func(*shop) {
	return func(s *shop) { s.server.Update("orders", 1, fields{"status": status}) }
}

func clientJob(name string, run history.History) Job {
	return Job{Name: name, Noun: "job", Command: name, Requests: true, Programs: []string{"worker"}, Run: run}
}

func TestDoneOrRefused(t *testing.T) {
	const route = "POST /orders/1/pay"
	work := []func(*shop){count, reserve, becomes("paying"), charge, becomes("paid"), email}
	serves := func(status int, actions ...func(*shop)) func(*shop) {
		return func(s *shop) { s.serve("pay", route, status, actions...) }
	}
	both := func(first, second func(*shop)) func(*shop) { return func(s *shop) { first(s); second(s) } }
	done := serves(http.StatusOK, work...)
	app := newApplication(t)
	_, f := searchOf(app, clientJob("pay", shopRun(done)))
	for name, c := range map[string]struct {
		kind string
		run  func(*shop)
		want string
	}{
		"no fault":                            {"", done, "done"},
		"refused":                             {"deadlock", serves(409), "refused"},
		"refused without a fault":             {"", serves(409), "red"},
		"refused, with a counted attempt":     {"deadlock", serves(409, count, count), "refused"},
		"refused, and compensated":            {"unavailable", serves(402, reserve, becomes("paying"), restock, becomes("failed")), "refused"},
		"refused, but charged":                {"lost-reply", serves(409, charge), "red"},
		"refused, but the stock is gone":      {"unavailable", serves(402, reserve, reserve), "red"},
		"refused, and stuck on the way":       {"crash", serves(409, becomes("paying")), "red"},
		"refused, but done":                   {"lost-reply", serves(409, work...), "red"},
		"acknowledged, but nothing done":      {"deadlock", serves(200), "red"},
		"refused, then acknowledged and lost": {"deadlock", both(serves(409), serves(200)), "red"},
		"a 5xx for good":                      {"store-outage", serves(503), "red"},
		"done when it is sent again":          {"store-outage", both(serves(503), done), "done"},
		"done, and its retry is refused":      {"store-outage", both(serves(503, work...), serves(409)), "done"},
		"done, but never confirmed":           {"store-outage", both(serves(503, work...), serves(503)), "red"},

		"an email again after a crash":          {"crash", both(done, email), "done"},
		"three emails after a crash":            {"crash", both(done, both(email, email)), "red"},
		"three emails while the store is down":  {"store-outage", both(done, both(email, email)), "done"},
		"an email again from a second instance": {"second-worker", both(done, email), "red"},
		"an email again after a rejected call":  {"unavailable", both(done, email), "red"},
	} {
		if got := verdictOf(t, app, f, shopRun(c.run), c.kind); got != c.want {
			t.Errorf("%s: %s, want %s", name, got, c.want)
		}
	}
}

func TestWebhookCannotBeRefused(t *testing.T) {
	hook := func(status int, actions ...func(*shop)) func(*shop) {
		return func(s *shop) { s.serve("pay", "POST /hook", status, actions...) }
	}
	app := newApplication(t)
	_, f := searchOf(app, clientJob("pay", shopRun(hook(200, becomes("paid")))))
	if got := verdictOf(t, app, f, shopRun(hook(400)), "deadlock"); got != "red" {
		t.Errorf("a refused webhook: %s", got)
	}
	again := shopRun(func(s *shop) { hook(409)(s); hook(200, becomes("paid"))(s) })
	if got := verdictOf(t, app, f, again, ""); got != "ok" {
		t.Errorf("a webhook that succeeds when it is sent again: %s", got)
	}
}

// Both serial orders of these jobs end differently in every respect, so they agree on no check.
func TestRaceEndsLikeOneOrder(t *testing.T) {
	pay := func(status int, actions ...func(*shop)) func(*shop) {
		return func(s *shop) { s.serve("pay", "POST /pay", status, actions...) }
	}
	cancel := func(status int, actions ...func(*shop)) func(*shop) {
		return func(s *shop) { s.serve("order", "POST /cancel", status, actions...) }
	}
	both := func(first, second func(*shop)) history.History { return shopRun(func(s *shop) { first(s); second(s) }) }
	paid, cancelled := pay(200, charge, becomes("paid")), cancel(200, becomes("cancelled"))
	refund := func(s *shop) { s.server.Call("stripe.refund", "", nil) }
	orders := []*run{newRun(both(paid, cancel(200, refund, becomes("refunded")))), newRun(both(cancelled, pay(409)))}

	app := newApplication(t)
	r := race{first: newDrafter(app, clientJob("pay", shopRun(paid))), second: newDrafter(app, clientJob("order", shopRun(cancelled)))}
	prepare, sides := r.steps()
	f := &file{title: r.title(), faults: scenario.Search{Only: names(faultkind.Race)}, steps: withSides(prepare, sides...)}
	f.checks, f.outcomes = withoutCommonChecks(r.outcomes(orders, sides))
	for name, c := range map[string]struct {
		run  history.History
		want string
	}{
		"paid first":                     {orders[0].History, "pay first"},
		"cancelled first":                {orders[1].History, "order first"},
		"the cancellation times out":     {both(paid, cancel(500)), "order is refused"},
		"the cancellation is lost":       {both(paid, cancel(200)), "red"},
		"half of each order":             {both(pay(409, charge), cancelled), "red"},
		"refused, but refunded":          {both(paid, cancel(500, refund)), "red"},
		"both succeed, without a refund": {both(paid, cancelled), "red"},
		"both are refused, and undone":   {both(pay(409), cancel(409)), "red"},
	} {
		if got := verdictOf(t, app, f, c.run, faultkind.Race); got != c.want {
			t.Errorf("%s: %s, want %s\n%s", name, got, c.want, f.text(app, "race"))
		}
	}
}

// mailingRun returns a run of some steps, in which each job saves a row, and sends an email if a recipient is left.
func mailingRun(steps []scenario.Step, recipients ...string) history.History {
	b := historytest.New()
	server := b.Start("worker")
	for i, each := range steps {
		if name := markOf(each); name != "" {
			b.Mark(name)
			continue
		}
		b.Step(each.Kind, "")
		if each.Kind != "run" && each.Kind != "sql" {
			continue
		}
		server.Insert("letters", i, fields{"status": "sent"})
		if len(recipients) > 0 {
			server.Call("smtp.send", "", fields{"to": recipients[0], "token": "$TOKEN_OF_THE_ADMINISTRATOR"})
			recipients = recipients[1:]
		}
	}
	return b.History()
}

// The values that tell two jobs apart are in system.yaml, and not in the draft.
func TestARejectedJobMustNotBlockTheNext(t *testing.T) {
	const first, second = "user1@example.com", "user2@example.com"
	for name, c := range map[string]struct {
		job        string
		recipients []string
		want       string // the verdicts if only the second job is done, and if none is
	}{
		"a command":            {"invite", []string{first, second}, "the other, red"},
		"a statement":          {"remind", []string{first, second}, "the other, red"},
		"generated recipients": {"invite", []string{"a8f3", "77c1"}, "no draft"},
		"one email for both":   {"invite", []string{first}, "no draft"},
	} {
		app := newApplication(t)
		app.Observe = func(steps []scenario.Step) (history.History, error) { return mailingRun(steps, c.recipients...), nil }
		job := Job{Name: c.job, Noun: "job", Command: scenario.JobNumber, Requests: true, Programs: []string{"worker"}}
		job.Run = mailingRun(workloadOf(app.System, job.steps(app.System, 1), nil).Baseline(), c.recipients...)
		got := "no draft"
		if f, _ := newDrafter(app, job).twoJobs(); f != nil && f.faults.Names(refusedKind) {
			onlySecond := mailingRun([]scenario.Step{{Kind: "run"}}, second)
			got = verdictOf(t, app, f, onlySecond, refusedKind) + ", " + verdictOf(t, app, f, mailingRun(nil), refusedKind)
		}
		if got != c.want {
			t.Errorf("%s: %s, want %s", name, got, c.want)
		}
	}
}

func TestDeclineMayRecordWebhooks(t *testing.T) {
	r := newRun(shopRun(func(s *shop) {
		s.server.Request("worker", "POST /hook").Webhook = &history.Webhook{ID: "evt_1"}
		s.server.Insert("inbox", 1, fields{"event": "evt_1", "status": "handled"})
		s.server.Insert("ledger", 1, fields{"event": "evt_1", "cents": 4900})
		s.server.Insert("licences", 1, fields{"status": "active"})
	}))
	for _, c := range []struct {
		q    quantity
		want bool
	}{
		{quantity{measure: inState, group: "main.inbox", state: entity.State{"status": "handled"}}, true},
		{quantity{measure: inState, group: "main.ledger", state: entity.State{"cents": "4900"}}, false},
		{quantity{measure: inState, group: "main.licences", state: entity.State{"status": "active"}}, false},
	} {
		if got := r.onlyRecordsWebhooks(c.q); got != c.want {
			t.Errorf("%s only records webhooks: %t, want %t", c.q.group, got, c.want)
		}
	}
}

func TestSameRequestTwiceIsNoValidOutcome(t *testing.T) {
	job := clientJob("order", shopRun(func(s *shop) { s.serve("order", "POST /orders", http.StatusOK, reserve) }))
	var got []string
	for _, each := range racesOf([]*drafter{newDrafter(newApplication(t), job)}) {
		got = append(got, each.name)
	}
	if want := []string{"order-twice-race"}; !slices.Equal(got, want) {
		t.Errorf("races %q, want %q", got, want)
	}
}

func TestEachDeliveryOfAWebhookMayBeKept(t *testing.T) {
	r := newRun(shopRun(func(s *shop) {
		s.server.Request("worker", "POST /hook").Webhook = &history.Webhook{ID: "evt_1"}
		s.server.Insert("deliveries", 1, fields{"body": fields{"id": "evt_1", "type": "charge.succeeded"}})
		s.server.Insert("donations", 1, fields{"event": "evt_1"})
	}))
	for group, want := range map[string]bool{"main.deliveries": true, "main.donations": false, "main.nothing": false} {
		if got := r.copiesWebhooks(group); got != want {
			t.Errorf("%s copies webhooks: %t, want %t", group, got, want)
		}
	}
}
