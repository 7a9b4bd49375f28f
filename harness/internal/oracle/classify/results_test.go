package classify

import (
	"fmt"
	"testing"

	"lostreply/harness/history"
	"lostreply/harness/internal/oracle/compare"
)

type row = map[string]any

// script builds the history of a fault-free run of a server.
type script struct {
	history.History
	sequence int
	request  *history.Operation
}

func (s *script) add(op history.Operation) *history.Operation {
	s.sequence += 2
	op.ID, op.Request.Sequence, op.Reply.Sequence = len(s.Operations)+1, s.sequence-1, s.sequence
	if op.Worker == "" {
		op.Worker = "web"
	}
	if s.request != nil {
		s.request.Reply.Sequence = s.sequence + 1
		s.sequence++
	}
	s.Operations, s.Workers = append(s.Operations, &op), []history.Worker{{Program: "web"}}
	return &op
}

// serve begins a request, which lasts until the next one.
func (s *script) serve(method string) *script {
	s.request = nil
	s.request = s.add(history.Operation{
		WorkerID: history.WorkerID{Worker: "job"}, Kind: history.PeerCall, To: "web",
		Command: history.Command{Verb: method, Object: "/"},
	})
	return s
}

func (s *script) query(sql string) *script {
	s.add(history.Operation{
		Kind:          history.Query,
		To:            "main",
		Access:        history.Reads,
		Transactional: true,
		Request:       history.Message{Text: sql},
	})
	return s
}

// save commits the change of a row. Before is nil for a new one.
func (s *script) save(table string, before, after row) *script {
	op := s.add(history.Operation{
		Kind: history.Query, To: "main", Access: history.Changes, Writes: []string{table},
		Command: history.Command{Verb: "write", Object: table},
	})
	e := history.Effect{
		Place:       "main",
		Kind:        history.RowEffect,
		Object:      table,
		ID:          "1",
		After:       after,
		Transaction: op.ID,
	}
	if before != nil {
		e.Before = before
	}
	s.Effects = append(s.Effects, e)
	return s
}

func (s *script) call(service, name string, fields row) *script {
	op := s.add(history.Operation{
		Kind: history.ServiceCall, To: service, Access: history.Changes, Names: []string{service + "." + name},
		Call: &history.Call{Accepted: true},
	})
	s.Effects = append(s.Effects, history.Effect{
		Place: service, Kind: history.CallEffect, Object: name, Operation: op.ID, After: row{"fields": fields},
	})
	return s
}

// notified begins a webhook from the service of the last call, which had this recipient.
func (s *script) notified(recipient string) *script {
	call := s.Operations[len(s.Operations)-1]
	call.Server, call.Call.Recipient = call.To, recipient
	s.serve("POST")
	s.request.Worker, s.request.Webhook = call.Server, &history.Webhook{}
	return s
}

func post() *script { return (&script{}).serve("POST") }

func pay() *script { return post().call("stripe", "pay", row{"amount": 4900}) }

func TestGuess(t *testing.T) {
	const none = "0 "
	flag := func(s *script, table, name string) *script { return s.save(table, row{name: false}, row{name: true}) }
	number := func(s *script, from, to int) *script { return s.save("a", row{"n": from}, row{"n": to}) }
	ledger := func(s *script) *script { return s.save("ledger", nil, row{"cents": 4900}) }
	for name, c := range map[string]struct {
		baseline, refused *script
		key, want         string
	}{
		"a charge":      {pay(), post(), "stripe.pay ", "1 moves money"},
		"a mail":        {pay().call("smtp", "send", row{"to": "ann"}), post(), "smtp.send ", "2 leaves the application"},
		"a ledger":      {ledger(pay()), post(), "main.ledger ", "3 gets the job's amount"},
		"a log of both": {ledger(pay()), ledger(post()), "main.ledger ", none},

		"a balance, even if a refusal leaves it": {number(pay(), 0, 4900), number(post(), 0, 4900), "main.a n", "3 gets the job's amount"},
		"credits":                                {number(pay(), 0, 7), post(), "main.a n", "3 only changes if the payment succeeds"},
		"a count of successes":                   {number(pay(), 0, 1), post(), "main.a n", none},
		"a state as a number":                    {number(pay(), 1, 2), number(post(), 1, 3), "main.a n", "3 says whether the payment has succeeded"},

		"a flag right after the charge": {flag(pay(), "a", "ok"), post(), "main.a ok", "3 is saved with the payment"},
		"a flag on the next page":       {flag(ledger(pay()).serve("GET"), "a", "ok"), post(), "main.a ok", none},
		"a flag in a payment's webhook": {
			flag(pay().notified(""), "a", "ok"), post(), "main.a ok", "3 is saved with the payment",
		},
		"a flag in a message's webhook": {
			flag(post().call("twilio", "message", nil).notified("+1555"), "a", "ok"), post(),
			"main.a ok", "3 is a state that the job changes, and it writes no other result",
		},
		"such a flag that a query needs": {
			flag(ledger(pay()).serve("GET"), "a", "ok").query("select * from a where not ok"), post(),
			"main.a ok", "3 is used in a query's condition",
		},
		"a name lowers it": {flag(pay(), "a", "analytics_ok"), post(), "main.a analytics_ok", none},
		"a word that is filled in beside the state": {
			pay().save("a", row{"is": "open"}, row{"is": "paid", "by": "webhook"}), post(), "main.a by", none,
		},
		"a label that a later commit changes": {
			pay().save("a", row{"is": "open", "via": "none"}, row{"is": "paid", "via": "none"}).
				save("a", row{"is": "paid", "via": "none"}, row{"is": "paid", "via": "web"}),
			post(), "main.a via", none,
		},
		"the only change": {number(post(), 0, 1), &script{}, "main.a n", "3 is all that the job changes"},
	} {
		h := c.baseline.History
		known := compare.Knowledge{Charging: []string{"stripe.pay"}}
		got := Rate(compare.Learn(compare.Samples{Baseline: h, Later: h, Refusal: c.refused.History, Known: known}))[c.key]
		if text := fmt.Sprint(int(got.Severity), " ", got.Reason); text != c.want {
			t.Errorf("%s: %s is rated %q, want %q", name, c.key, text, c.want)
		}
	}
}

func TestWhatMattersToOneJobMattersToAll(t *testing.T) {
	stock := Ratings{"main.products stock": {Severity: Result, Reason: "only changes if the payment succeeds"}}
	state := Ratings{"main.products stock": {Severity: Result, Reason: "is used in a query's condition", IsState: true}}
	one, other := Join(stock, state, nil), Join(nil, state, stock)
	if got := one["main.products stock"]; !got.IsState || got != other["main.products stock"] {
		t.Errorf("the order of the jobs matters: %v and %v", one, other)
	}
}
