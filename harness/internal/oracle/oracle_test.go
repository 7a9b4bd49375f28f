package oracle

import (
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"
	"time"

	"lostreply/harness/history"
	"lostreply/harness/internal/oracle/compare"
)

// historyOf makes a history from lines. DATE and the digit DAY differ in each run. SEQ is 1, but 4 in a renumbered run.
//
//	TABLE ID {JSON}        sets these fields of a row; an id with * has existed before, with the fields after |
//	TABLE ID gone          removes it
//	redis KEY JSON         sets a key
//	queue NAME JSON        adds a message to a queue; "queue NAME gone" removes the last one
//	POST SERVICE.CALL {…}  is a call that takes effect; so are PATCH, PUT and DELETE
//	READ, REPLAY, REFUSED  are calls that do not; the field key of a call is its idempotency key
//	file PATH              writes a file
//	later                  lets two hours pass
//	fault                  kills the worker at the last reply
//	start, crash, exit     begin and end an incarnation of the worker
//	request STATUS [ROUTE] is a request of the job's sender; "again STATUS" is a copy of the last one
//	… ROUTE => BODY        gives it a response body
//	rival STATUS [ROUTE]   is the request of a second job's sender
//	step KIND TEXT         is a step of the scenario
func historyOf(t *testing.T, date, script string) history.History {
	t.Helper()
	s := scribe{t: t, values: map[string]any{}, worker: history.WorkerID{Worker: "worker", Incarnation: 1}}
	s.Start = history.DateOf(date).Add(time.Hour)
	s.Workers = []history.Worker{
		{WorkerID: history.WorkerID{Worker: "job", Incarnation: 1}, Program: "job"},
		{WorkerID: s.worker, Program: "worker"},
	}
	script = strings.NewReplacer("DATE", date, "DAY", date[len(date)-1:], "SEQ", "1").Replace(script)
	for line := range strings.SplitSeq(script, ";") {
		words := append(strings.SplitN(strings.TrimSpace(line), " ", 3), "", "")
		s.write(words[0], words[1], words[2])
	}
	return s.History
}

// scribe builds the history for a script: see historyOf.
type scribe struct {
	history.History
	t                  *testing.T
	worker             history.WorkerID
	sequence, sendings int
	passed             time.Duration
	values             map[string]any // the current value of each row, key and queue
}

func (s *scribe) write(first, second, rest string) {
	switch first {
	case "":
	case "later":
		s.passed += 2 * time.Hour
	case "file":
		s.Effects = append(s.Effects, history.Effect{Kind: history.FileEffect, Object: second, After: "digest"})
	case "fault":
		s.Operations[len(s.Operations)-1].Fault = "kill"
	case "start":
		s.worker.Incarnation++
		s.Workers = append(s.Workers, history.Worker{WorkerID: s.worker, Program: "worker", After: s.sequence})
	case "crash":
		s.Workers[len(s.Workers)-1].Ending = "exit 1"
	case "exit":
		s.Workers[len(s.Workers)-1].Ending = "exit 0"
	case "step":
		s.Steps = append(s.Steps, history.Step{Kind: second, Text: rest, After: s.sequence})
	case "request", "again", "rival":
		s.request(first, second, rest)
	case "POST", "PATCH", "PUT", "DELETE", "READ", "REPLAY", "REFUSED":
		s.call(first, second, rest)
	case "queue":
		s.message(second, rest)
	case "redis":
		s.key(second, rest)
	default:
		s.row(first, strings.TrimSuffix(second, "*"), rest)
	}
}

func (s *scribe) parse(text string) any {
	value, err := history.Plain(json.RawMessage(text))
	if err != nil {
		s.t.Fatalf("%s: %v", text, err)
	}
	return value
}

func (s *scribe) add(op history.Operation) *history.Operation {
	s.sequence += 2
	op.ID, op.WorkerID = len(s.Operations)+1, s.worker
	op.Request.Sequence, op.Reply.Sequence = s.sequence-1, s.sequence
	op.Request.Time, op.Reply.Time = s.passed, s.passed
	s.Operations = append(s.Operations, &op)
	return &op
}

func (s *scribe) query(verb, object string) {
	command := history.Command{Verb: verb, Object: object}
	s.add(history.Operation{Kind: history.Query, Access: history.Changes, Command: command})
}

func (s *scribe) request(kind, status, route string) {
	if kind == "request" {
		s.sendings++
	}
	op := s.add(history.Operation{Kind: history.PeerCall, Sending: s.sendings})
	op.WorkerID = s.Workers[0].WorkerID
	if kind == "rival" {
		op.Worker = "job-2"
		s.Workers = append(s.Workers, history.Worker{WorkerID: op.WorkerID, Program: "job"})
	}
	route, body, _ := strings.Cut(route, " => ")
	if body != "" {
		op.Reply.Text = status + "\n\n" + body
	}
	op.Verb, op.Object, _ = strings.Cut(route, " ")
	_, _ = fmt.Sscan(status, &op.Status)
}

func (s *scribe) call(verb, fullName, fields string) {
	service, name, _ := strings.Cut(fullName, ".")
	op := s.add(history.Operation{
		Kind:    history.ServiceCall,
		To:      service,
		Server:  service,
		Names:   []string{fullName},
		Access:  history.Changes,
		Command: history.Command{Verb: verb, Object: "/" + name},
		Call:    &history.Call{Name: name, Accepted: true},
	})
	op.Call.ID = fmt.Sprint("ch_", len(s.Calls(fullName)))
	op.Call.ByBuyer = fullName == "stripe.buy"
	switch verb {
	case "REFUSED":
		op.Call.Accepted = false
		return
	case "REPLAY":
		op.Call.Replayed, op.Call.Key = true, "key"
		return
	case "READ":
		op.Access = history.Reads
	}
	op.Call.Key, _ = s.parse(fields).(map[string]any)["key"].(string)
	s.Effects = append(s.Effects, history.Effect{
		Place: service, Kind: history.CallEffect, Object: name, Operation: op.ID,
		After: map[string]any{"method": verb, "path": op.Object, "fields": s.parse(fields)},
	})
}

func (s *scribe) message(queue, content string) {
	s.query("send", "")
	e := history.Effect{Place: "broker", Kind: history.MessageEffect, Object: queue, ID: fmt.Sprint(s.sequence)}
	if last, _ := s.values[queue].(history.Effect); content == "gone" {
		e.ID, e.Before = last.ID, last.After
	} else {
		e.After = s.parse(content)
	}
	s.Effects, s.values[queue] = append(s.Effects, e), e
}

func (s *scribe) key(name, value string) {
	s.query("set", "")
	s.Effects = append(s.Effects, history.Effect{
		Place: "redis", Kind: history.KeyEffect, Object: name, Before: s.values[name], After: s.parse(value),
	})
	s.values[name] = s.parse(value)
}

func (s *scribe) row(table, id, fields string) {
	fields, old, existed := strings.Cut(fields, "|")
	if existed {
		s.values[table+id] = s.parse(old)
	}
	e := history.Effect{Place: "main", Kind: history.RowEffect, Object: table, ID: id, Before: s.values[table+id]}
	e.Committed, e.Transaction = s.Start.Add(s.passed), len(s.Effects)+1
	if fields != "gone" {
		row := map[string]any{"id": json.Number(id)}
		if before, _ := e.Before.(map[string]any); before != nil {
			before["id"] = row["id"]
			maps.Copy(row, before)
		}
		maps.Copy(row, s.parse(fields).(map[string]any))
		e.After = row
	}
	s.query("write", table)
	s.Operations[len(s.Operations)-1].To = e.Place // links the row to the query that wrote it
	s.Effects, s.values[table+id] = append(s.Effects, e), e.After
}

// trial contains the scripts of the fault-free runs. A leading row in orders or jobs is the submitted job.
type trial struct {
	idle, baseline, two string
	refused             string // the service rejects the job's call
	other               string // any other calibration run
	reverse             string // two jobs in the other order, if that differs
	job                 string
	late                string // a late duplicate of a request
	charging            string // the calls that take money
	roles               compare.Roles
}

func (c trial) learn(t *testing.T) *Model {
	t.Helper()
	e := CalibrationData{Noun: "order", Samples: compare.Samples{
		Start:      historyOf(t, "2026-01-01", c.idle),
		Restart:    historyOf(t, "2026-01-02", c.idle),
		Baseline:   historyOf(t, "2026-01-01", c.baseline),
		Later:      historyOf(t, "2027-02-03", c.baseline),
		Renumbered: historyOf(t, "2026-01-01", strings.ReplaceAll(c.baseline, "SEQ", "4")),
		Two:        historyOf(t, "2026-01-01", c.two),
		Job:        c.job,
		Senders:    []string{"job"},
		OwnWords:   []string{"4900", "A7"},
		Known: compare.Knowledge{
			Declared:     c.roles,
			Charging:     strings.Fields(c.charging),
			Keyless:      []string{"smtp.send", "broker"},
			Undoing:      []string{"stripe.refund"},
			Listing:      []string{"stripe.price"},
			MayRead:      []string{"shop.search"},
			UnknownKeys:  []string{"partner.pay"},
			MayBeKeyless: []string{"mailer.send"},
		},
	}}
	if c.refused != "" {
		e.Refusal = historyOf(t, "2026-01-01", c.refused+";"+refusal)
	}
	if strings.HasPrefix(c.baseline, "orders 1 ") || strings.HasPrefix(c.baseline, "jobs 1 ") {
		e.Added = map[string]int{"main": 1}
	}
	return Learn(e).With(func(e CalibrationRun) history.History {
		if e.Refuse != "" {
			return historyOf(t, "2026-01-01", c.refused+";"+refusal)
		}
		if e.Late > 0 {
			return historyOf(t, "2026-01-01", c.late)
		}
		if c.reverse != "" && slices.Equal(e.Jobs, []int{2, 1}) {
			return historyOf(t, "2026-01-01", c.reverse)
		}
		return historyOf(t, "2026-01-01", c.other)
	})
}

// verdict summarizes a judgement: its findings, or else its questions, or else "note" if there is a caveat.
func verdict(v Judgement) string {
	var lines []string
	for _, d := range v.Findings() {
		lines = append(lines, d.Headline()+": "+d.Text())
	}
	for _, d := range v.Questions() {
		if len(v.Findings()) == 0 && !slices.Contains(lines, d.Name+"?") {
			lines = append(lines, d.Name+"?")
		}
	}
	if len(lines) == 0 && slices.ContainsFunc(v.Anomalies, func(d Anomaly) bool { return d.Caveat != nil }) {
		return "note"
	}
	return strings.Join(lines, "; ") + v.Inconclusive
}

const (
	due      = `orders 1 {"status": "due", "made": "DATE"};`
	claim    = `orders 1 {"status": "taken"};`
	paid     = `orders 1 {"status": "paid"};`
	charge   = `POST stripe.charge {"amount": 4900};`
	price    = `POST stripe.price {"unit_amount": 500};`
	mail     = `POST smtp.send {"to": "ann@example.com", "from": "shop@example.com", "subject": "receipt", "text": "thanks"};`
	payment  = `lease_payments 1 {"order_id": 1, "cents": 4900};`
	keyed    = `POST stripe.charge {"amount": 4900, "key": "order-1"};`
	refusal  = `REFUSED stripe.charge {};`
	fee      = `wallets 7* {"balance": 988}|{"balance": 1000};`
	counted1 = `orders 1 {"status": "due", "n": 0}; orders 1 {"n": 1};`
	logged   = `api_log 1 {"request": {"amount": 4900}};`
	failure  = `orders 1 {"status": "failed"};`
	logged2  = `api_log 2 {"request": {"amount": 4900}};`
)

func TestVerdicts(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		idle, baseline, run, refused, other, job, want string
		roles                                          compare.Roles
		told                                           bool
	}{
		"nothing differs but the date": {baseline: due + charge + paid, run: due + charge + paid},

		"a spare price":            {baseline: price + charge, run: price + price + charge, want: "stripe.price?"},
		"a price is the whole job": {baseline: price, run: price + price, want: "stripe.price?"},
		"a price is saved twice": {
			baseline: price + `prices 1 {"cents": 500};` + charge, run: price + `prices 1 {"cents": 500}; prices 2 {"cents": 500};` + charge, want: "prices?",
		},
		"a spare price hides no charge": {baseline: price + charge, run: price + charge + price + charge, want: "DONE TWICE: 1 order, 2 calls to stripe (POST /charge)"},

		"the same key, at an unknown service": {
			baseline: `POST partner.pay {"key": "a"}`, run: `POST partner.pay {"key": "a"}; fault; REPLAY partner.pay {}`, want: "partner.pay:key?",
		},
		"a key that is known to work does not excuse another": {
			baseline: `POST partner.pay {"n": 1}`, run: `POST partner.pay {"n": 1}; fault; POST partner.pay {"n": 1}`,
			roles: compare.Roles{"partner.pay:key": compare.Ignore}, want: "DONE TWICE: 1 order, 2 calls to partner (POST /pay)",
		},
		"a call that may read, twice": {baseline: `POST shop.search {}`, run: `POST shop.search {}; POST shop.search {}`, want: "shop.search?"},
		"the same PATCH":              {baseline: `PATCH crm.user {"a": 1}`, run: `PATCH crm.user {"a": 1}; PATCH crm.user {"a": 1}`, want: "crm.user?"},
		"at least once, twice":        {baseline: charge, run: charge + charge, roles: compare.Roles{"stripe.*": compare.AtLeastOnce}, want: "note"},
		"at least once, never":        {baseline: charge, run: "", roles: compare.Roles{"stripe.*": compare.AtLeastOnce}, want: "LOST: 1 order, no call to stripe (POST /charge)"},
		"a declared result": {
			baseline: due + `users 1* {"n": 9}|{"n": 10};` + paid, run: due + `users 1* {"n": 9}|{"n": 10}; users 1 {"n": 8};` + paid,
			roles: compare.Roles{"main.users.n": compare.Result}, want: "DONE TWICE: users.n is 8 instead of 9",
		},
		"a state that somebody looks after": {
			baseline: due + charge + paid, run: due + failure, refused: due + failure, roles: compare.Roles{"orders.status:failed": compare.Ignore}, want: "note",
		},
		"refused at the second attempt, but done": {
			baseline: "request 200;" + charge, run: "request 503;" + charge + "again 400", want: "LOST: the client gets 400, but 1 call arrived at stripe (POST /charge)",
		},
		"a PUT with a time, twice": {baseline: `PUT crm.user {"at": "DATE"}`, run: `PUT crm.user {"at": "DATE"}; PUT crm.user {"at": "2026-05-06"}`},
		"an old PUT after a new one": {
			baseline: `PUT crm.user {"is": "new"}; PUT crm.user {"is": "paid"}`,
			run:      `PUT crm.user {"is": "new"}; PUT crm.user {"is": "paid"}; PUT crm.user {"is": "new"}`, want: "DONE TWICE: 3 calls instead of 2 (PUT /user at crm)",
		},
		"a part is refunded": {
			baseline: charge, run: charge + charge + `POST stripe.refund {"charge": "ch_1", "amount": 49}`,
			want: "DONE TWICE: 1 order, 2 calls to stripe (POST /charge); WRONG: only after a fault, it calls POST /refund at stripe",
		},
		"a date never moves": {
			baseline: due + paid + `plans 7* {"until": "203DAY-02-01"}|{"until": "203DAY-01-01"}`, run: due + paid, want: "plans.until?",
		},
		"a date moves twice": {
			baseline: due + `plans 7* {"until": "203DAY-01-08"}|{"until": "203DAY-01-01"};` + paid, want: "plans.until?",
			run: due + `plans 7* {"until": "203DAY-01-08"}|{"until": "203DAY-01-01"}; plans 7 {"until": "203DAY-01-15"};` + paid,
		},
		"a time is set twice": {
			baseline: due + `plans 7* {"seen": "203DAY-01-08"}|{"seen": "2020-01-01"};` + paid,
			run:      due + `plans 7* {"seen": "203DAY-01-08"}|{"seen": "2020-01-01"}; plans 7 {"seen": "203DAY-01-09"};` + paid,
		},
		"a message among those of each start": {
			idle: `POST chat.post {"text": "started at DATE"}`, run: `POST chat.post {"text": "started at DATE"}`,
			baseline: `POST chat.post {"text": "started at DATE"}; POST chat.post {"text": "ship order 1"}`, want: "LOST: 1 order, no call to chat (POST /post)",
		},
		"a debit among interest": {
			idle: `ledger 1 {"cents": 1DAY}`, job: "4900", baseline: `ledger 1 {"cents": 1DAY}; ledger 2 {"cents": -4900}`,
			run: `ledger 1 {"cents": 1DAY}; ledger 2 {"cents": -4900}; ledger 3 {"cents": -4900}`, want: "DONE TWICE: 2 rows in ledger instead of 1",
		},
		"a recurring job beside the job": {
			idle:     `jobs a1* {"s": "busy"}|{"s": "idle", "kind": "cleanup"}; jobs a1 {"s": "idle"}`,
			baseline: `jobs b2 {"s": "idle", "kind": "report"}; jobs b2 {"s": "busy"}; jobs b2 {"s": "done"}`,
			run:      `jobs b2 {"s": "idle", "kind": "report"}; jobs b2 {"s": "busy"}`, want: "STUCK: jobs.s stays busy",
		},
		"a row never expires": {
			baseline: charge + `grants 1 {"to": "ann"}; later; grants 1 gone`, run: charge + `grants 1 {"to": "ann"}; later; later; later; READ a.b {}`,
			want: "grants?",
		},
		"a message in a table, twice": {
			job: "4900", baseline: payment + `inbox 1 {"body": {"cents": 4900}}`, want: "inbox?",
			run: payment + `inbox 1 {"body": {"cents": 4900}}; inbox 2 {"body": {"cents": 4900}}`,
		},
		"parked, and its attempt says so too": {
			baseline: `tasks 1 {"s": "new"}; tasks 1 {"s": "busy"}; a 1 {"n": 0};` + charge + `a 1 {"end": "ok"}; tasks 1 {"s": "sent"}`,
			run:      `tasks 1 {"s": "new"}; tasks 1 {"s": "busy"}; a 1 {"n": 0};` + charge + `a 1 {"end": "lost"}; tasks 1 {"s": "unknown"}`,
			want:     "tasks.s:unknown?",
		},
		"a call twice": {baseline: due + charge + paid, run: due + charge + "fault;" + charge + paid, want: "DONE TWICE: 1 order, 2 calls to stripe (POST /charge)"},
		"a call never": {baseline: due + paid + charge, run: due + paid + "fault", want: "LOST: 1 order, no call to stripe (POST /charge)"},
		"the same key": {baseline: charge, run: charge + "fault; REPLAY stripe.charge {}"},
		"the same PUT": {baseline: `PUT crm.user {"a": 1}`, run: `PUT crm.user {"a": 1}; fault; PUT crm.user {"a": 1}`},
		"a read twice": {baseline: `READ shop.graphql {};` + charge, run: `READ shop.graphql {}; READ shop.graphql {};` + charge},
		"another body": {baseline: charge, run: `POST stripe.charge {"amount": 0}`, want: "WRONG: the call to stripe has amount 0 instead of 4900"},
		"a later id":   {baseline: `POST crm.note {"invoice_id": SEQ, "text": "for ch_SEQ"}`, run: `POST crm.note {"invoice_id": 2, "text": "for ch_2"}`},
		"a reference to a later id": {
			baseline: `events SEQ {"kind": "invite"}; revisions 1 {"event": SEQ}`, run: `events 3 {"kind": "invite"}; revisions 1 {"event": 3}`,
		},
		"a number that only looks like one": {
			baseline: `events 2 {"kind": "invite"}; parcels 1 {"items": 2}`, run: `events 2 {"kind": "invite"}; parcels 1 {"items": 3}`,
			want: "parcels.items?",
		},
		"a dated text": {
			baseline: charge + `POST crm.note {"text": "DATE: 49.00 paid"}`, run: charge + `POST crm.note {"text": "DATE: 0.00 paid"}`,
			want: "WRONG: the call to crm has text 2026-05-05: 0.00 paid instead of 2026-01-01: 49.00 paid",
		},
		"one of two jobs twice": {
			baseline: `POST a.b {"ref": "o-1"}; POST a.b {"ref": "o-2"}`, run: `POST a.b {"ref": "o-2"}; POST a.b {"ref": "o-2"}`,
			want: "DONE TWICE: one call to a (POST /b) is made twice, and another never",
		},
		"also at another service": {
			baseline: charge, run: charge + `fault; POST adyen.pay {"amount": {"value": "49.00"}}`,
			want: "DONE TWICE: 1 order, 1 call at stripe and one at adyen",
		},
		"only at another service": {baseline: charge, run: `POST adyen.pay {"amount": 4900}`, want: "adyen.pay:instead-of-stripe.charge?"},
		"an error tracker":        {baseline: charge, run: charge + `fault; POST sentry.event {"order": 1}`, want: "sentry.event:extra?"},
		"an alert by mail": {
			baseline: mail, want: "smtp.send:extra?",
			run: mail + `POST smtp.send {"to": "ops@example.com", "from": "shop@example.com", "subject": "alert", "text": "down"}`,
		},
		"a refund": {
			baseline: due + charge + paid, run: due + charge + `POST stripe.refund {"charge": "ch_1"};` + paid,
			want: "LOST: 1 order, and its call to stripe (POST /charge) is undone by a call",
		},
		"a refund, and then it gives up": {
			baseline: due + charge + paid, run: due + charge + `POST stripe.refund {"charge": "ch_1"};` + failure, refused: due + failure,
			want: "LOST: no call arrived at stripe (POST /charge), and orders.status is failed",
		},
		"a mail in flight": {baseline: due + mail + paid, run: due + mail + "fault; start;" + mail + paid, want: "note"},
		"a mail before the last write": {
			baseline: due + mail + claim + paid, run: due + mail + claim + "fault; start;" + mail + paid,
			want: "DONE TWICE: 1 order, 2 calls to smtp (POST /send)",
		},
		"a mail before the last call": {
			baseline: mail + charge, run: mail + charge + "fault; start;" + mail, want: "DONE TWICE: 1 order, 2 calls to smtp (POST /send)",
		},
		"a mail in flight beside a charge": {
			baseline: charge + mail, run: charge + mail + "fault; start;" + charge + mail, want: "DONE TWICE: 1 order, 2 calls to stripe (POST /charge)",
		},

		"a row with the job's amount twice": {
			job: "4900", baseline: due + payment + paid, run: due + payment + strings.Replace(payment, " 1 ", " 2 ", 1) + paid,
			want: "DONE TWICE: 2 rows in lease_payments instead of 1",
		},
		"a log with the amount": {
			baseline: `payment_log 1 {"cents": 4900}`, run: `payment_log 1 {"cents": 4900}; payment_log 2 {"cents": 4900}`,
			want: "DONE TWICE: 2 rows in payment_log instead of 1",
		},
		"a log": {baseline: charge + `job_log 1 {"line": "a"}`, run: charge + `job_log 1 {"line": "a"}; job_log 2 {"line": "a"}`, want: "job_log?"},
		"a log by another name": {
			baseline: charge + `diary 1 {"line": "attempt 1"}`, want: "diary?",
			run: charge + `diary 1 {"line": "attempt 1"}; diary 2 {"line": "attempt 2"}`,
		},
		"a row after an error":                   {baseline: charge, run: charge + `oops 1 {"text": "reset"}`, want: "oops?"},
		"a skipped id, if no sample has another": {baseline: payment, run: strings.Replace(payment, " 1 ", " 2 ", 1)},
		"a skipped id hides no other order": {
			baseline: payment, run: `lease_payments 2 {"order_id": 3, "cents": 4900}`, want: "lease_payments.order_id?",
		},
		"a skipped id": {baseline: strings.Replace(payment, " 1 ", " SEQ ", 1), run: strings.Replace(payment, " 1 ", " 2 ", 1)},
		"a row never":  {job: "4900", baseline: due + paid + payment, run: due + paid, want: "LOST: no row in lease_payments"},
		"a balance twice": {
			baseline: `wallets 7* {"data": {"balance": 149}}|{"data": {"balance": 100}}`,
			run:      `wallets 7* {"data": {"balance": 149}}|{"data": {"balance": 100}}; wallets 7 {"data": {"balance": 198}}`,
			want:     "DONE TWICE: wallets.data.balance is 198 instead of 149",
		},
		"a balance that depends on the date, twice": {
			baseline: `wallets 7* {"balance": 1DAY0}|{"balance": 100}`,
			run:      `wallets 7* {"balance": 1DAY0}|{"balance": 100}; wallets 7 {"balance": 200}`,
			other:    `wallets 7* {"balance": 1DAY0}|{"balance": 100}`,
			want:     "DONE TWICE: wallets.balance is 200 instead of 110",
		},
		"a refund less its fee, only after a fault": {
			baseline: charge, run: charge + `fault; wallets 7* {"balance": 4970}|{"balance": 100}`, want: "wallets.balance?",
		},
		"a small amount at another service": {
			baseline: `POST mollie.pay {"amount": {"value": "9.99"}}`,
			run:      `POST mollie.pay {"amount": {"value": "9.99"}}; fault; POST stripe.charge {"amount": 999}`,
			want:     "DONE TWICE: 1 order, 1 call at mollie and one at stripe",
		},
		"a balance never": {
			job: "49", baseline: due + paid + `wallets 7* {"balance": 149}|{"balance": 100}`, run: due + paid,
			want: "LOST: wallets.balance is 100 instead of 149",
		},
		"an upsert of one twice": {
			baseline: `wallets 1 {"credits": 1}`, run: `wallets 1 {"credits": 1}; wallets 1 {"credits": 2}`,
			want: "wallets.credits?",
		},
		"a field of a hash twice": {
			baseline: `redis stock {"a": "1", "b": "x"}`, run: `redis stock {"a": "1", "b": "x"}; redis stock {"a": "2", "b": "x"}`,
			want: "stock[a]?",
		},
		"an item twice": {baseline: `redis jobs ["a"]`, run: `redis jobs ["a"]; redis jobs ["a", "a"]`, want: "DONE TWICE: 2 items in jobs instead of 1"},
		"a counter of claims, whatever its name": {
			baseline: `orders 1 {"s": "due", "n": 0}; orders 1 {"s": "taken", "n": 1}; orders 1 {"s": "paid"}`,
			run:      `orders 1 {"s": "due", "n": 0}; orders 1 {"s": "taken", "n": 1}; orders 1 {"n": 2}; orders 1 {"s": "paid"}`,
			want:     "orders.n?",
		},
		"a counter that also counts refusals": {
			baseline: counted1 + charge + paid, run: counted1 + `orders 1 {"n": 2};` + charge + paid, refused: counted1 + refusal,
			want: "orders.n?",
		},
		"a counter of successes": {
			baseline: `orders 1 {"n": 0};` + charge + `orders 1 {"n": 1};` + paid, refused: `orders 1 {"n": 0};` + refusal,
			run:  `orders 1 {"n": 0};` + charge + `orders 1 {"n": 1}; orders 1 {"n": 2};` + paid,
			want: "orders.n?",
		},
		"a log of requests": {baseline: logged + charge, run: logged + logged2 + charge, refused: logged + refusal, want: "api_log?"},
		"a log of successes": {
			baseline: charge + logged, run: charge + logged + logged2, refused: refusal,
			want: "api_log?",
		},
		"a debit before the call": {
			baseline: `credit_log 1 {"amount": 4900};` + charge, refused: `credit_log 1 {"amount": 4900};` + refusal,
			run:  `credit_log 1 {"amount": 4900}; credit_log 2 {"amount": 4900};` + charge,
			want: "credit_log?",
		},
		"a balance with a fee, twice": {
			idle: fee, baseline: fee + `wallets 7 {"balance": 5888}`,
			run:  fee + `wallets 7 {"balance": 5888}; wallets 7 {"balance": 5876}; wallets 7 {"balance": 10776}`,
			want: "DONE TWICE: the order moves wallets.balance by 9800 instead of 4900",
		},
		"a balance with a fee, never": {
			idle: fee, baseline: fee + `wallets 7 {"balance": 5888}`, run: fee,
			want: "LOST: the order moves wallets.balance by 0 instead of 4900",
		},
		"a balance with more fees": {
			idle: fee, baseline: fee + `wallets 7 {"balance": 5888}`,
			run: fee + `wallets 7 {"balance": 976}; wallets 7 {"balance": 5876}`,
		},
		"the last error": {baseline: due + paid, run: due + `orders 1 {"problem": "reset"};` + paid, want: "orders.problem?"},

		"a counter of starts": {
			idle:     `app 1* {"n": 1}|{"n": 0}`,
			baseline: `app 1* {"n": 1}|{"n": 0};` + charge, run: `app 1* {"n": 1}|{"n": 0}; app 1 {"n": 2};` + charge,
		},
		"a table with heartbeats and money": {
			idle:     `events 1 {"kind": "alive", "at": "DATE"}; events 2 {"kind": "alive", "at": "DATE"}`,
			baseline: `events 1 {"kind": "alive", "at": "DATE"}; events 2 {"kind": "paid"}`,
			run:      `events 1 {"kind": "alive", "at": "DATE"}; events 2 {"kind": "alive", "at": "x"}; events 3 {"kind": "paid"}; events 4 {"kind": "paid"}`,
			want:     "DONE TWICE: 2 rows in events instead of 1",
		},

		"stuck":             {baseline: due + claim + charge + paid, run: due + claim + "fault", want: "STUCK: orders.status stays taken"},
		"left in the queue": {baseline: due + charge + "orders 1 gone", run: due + "fault", want: "STUCK: the job stays in orders"},
		"failed, but charged": {
			baseline: due + charge + paid, run: due + charge + `fault; orders 1 {"status": "failed"}`, refused: due + failure,
			want: "LOST: 1 call arrived at stripe (POST /charge), and orders.status is failed",
		},
		"failed in other words": {
			baseline: due + charge + paid, run: due + `fault; orders 1 {"status": "kaputt"}`,
			refused: due + `orders 1 {"status": "kaputt"}`, want: "LOST: no call arrived at stripe (POST /charge), and orders.status is kaputt",
		},
		"parked in other words": {
			baseline: due + charge + paid, run: due + charge + `fault; orders 1 {"status": "unklar"}`,
			refused: due + `orders 1 {"status": "kaputt"}`, want: "orders.status:unklar?",
		},
		"set aside, although it could be repeated": {
			baseline: due + keyed + paid, run: due + keyed + `fault; orders 1 {"status": "again"}`,
			refused: due + `orders 1 {"status": "kaputt"}`, want: "orders.status:again?",
		},
		"parked for a human, although it could be repeated": {
			baseline: due + keyed + paid, run: due + keyed + `fault; orders 1 {"status": "review"}`, want: "orders.status:review?",
		},
		"parked after two charges": {
			baseline: due + charge + paid, run: due + charge + charge + `orders 1 {"status": "unknown"}`,
			want: "DONE TWICE: 1 order, 2 calls to stripe (POST /charge)",
		},
		"a word that no step of the job sets is no state, and excuses nothing": {
			baseline: `orders 1 {"status": "due", "via": "shop"};` + charge + paid, run: `orders 1 {"status": "due", "via": "app"}; fault;` + paid,
			want: "LOST: 1 order, no call to stripe (POST /charge)",
		},
		"a dead message, but charged": {
			baseline: `queue jobs {"body": "1"};` + charge + `queue jobs gone`,
			run:      `queue jobs {"body": "1"};` + charge + `fault; queue jobs gone; queue attic {"body": "1", "dead": true}`,
			want:     "LOST: 1 call arrived at stripe (POST /charge), and its message is dead-lettered to attic",
		},
		"seconds that look like the amount": {
			baseline: due + charge + `orders 1 {"status": "paid", "at": "DATE 10:23:01.500"}`,
			run:      due + charge + `fault; orders 1 {"status": "paid", "at": "DATE 10:23:49.001"}`,
		},
		"a message again, in place of the next": {
			baseline: `queue news {"body": "bill DAY"}; queue news {"body": "ship DAY"}`,
			run:      `queue news {"body": "bill 7"}; fault; queue news {"body": "bill 7"}`,
			want:     "LOST: one message in news is duplicated, and another is missing",
		},
		"two equal messages, as always": {
			baseline: `queue news {"body": "bill DAY"}; queue news {"body": "bill DAY"}`,
			run:      `queue news {"body": "bill 7"}; fault; queue news {"body": "bill 7"}`,
		},
		"the same message again": {
			baseline: `queue news {"body": "1"}`, run: `queue news {"body": "1"}; fault; queue news {"body": "1"}`, want: "note",
		},
		"a message again, with another id": {
			baseline: `queue news {"body": "id-DAY-1"}`, run: `queue news {"body": "id-DAY-1"}; fault; queue news {"body": "id-DAY-2"}`,
			want: "DONE TWICE: 2 messages in news instead of 1",
		},
		"the same message again, with a later time": {
			baseline: `queue news {"body": "1", "at": 176722920DAY000}`, want: "note",
			run: `queue news {"body": "1", "at": 1777942801000}; fault; queue news {"body": "1", "at": 1777943700000}`,
		},
		"a message again, with an id that is as long as a time": {
			baseline: `queue news {"body": "1", "n": 200000000000000000DAY}`,
			run:      `queue news {"body": "1", "n": 2000000000000000007}; fault; queue news {"body": "1", "n": 2000000000000000008}`,
			want:     "DONE TWICE: 2 messages in news instead of 1",
		},
		"a dead letter, but charged": {
			baseline: due + charge + "orders 1 gone", run: due + charge + `fault; orders 1 gone; dead_letters 1 {"job": 1}`,
			refused: due + `orders 1 gone; dead_letters 1 {"job": 1}`,
			want:    "dead_letters?",
		},
		"done, with an error and no call": {
			baseline: due + charge + paid, run: due + `fault; oops 1 {"text": "reset"};` + paid, want: "LOST: 1 order, no call to stripe (POST /charge)",
		},

		"a result that expires is lost": {
			baseline: `request 200; posts 1 {"text": "hi"}; later; posts 1 gone`, run: "request 200; later",
			want: "LOST: no row in posts",
		},
		"a result that expires is doubled": {
			baseline: `posts 1 {"text": "hi"}; later; posts 1 gone`,
			run:      `posts 1 {"text": "hi"}; fault; posts 2 {"text": "hi"}; later; posts 1 gone; posts 2 gone`,
			want:     "DONE TWICE: 2 rows in posts instead of 1",
		},
		"a result that expires is undone at once, and made again": {
			baseline: `posts 1 {"text": "hi"}; later; posts 1 gone`,
			run:      `posts 1 {"text": "hi"}; fault; posts 1 gone; posts 2 {"text": "hi"}; later; posts 2 gone`,
		},
		"a job that waits for hours does not expire": {
			baseline: `jobs 1 {"kind": "remind"}; later;` + mail + "jobs 1 gone", run: `jobs 1 {"kind": "remind"}; later;` + mail + "fault",
			want: "STUCK: the job stays in jobs",
		},
		"accepted, and lost":      {baseline: "request 202;" + charge, run: "request 202", want: "LOST: 1 order, no call to stripe (POST /charge)"},
		"not accepted, and gone":  {baseline: "request 202;" + due + charge, run: "request 0"},
		"not accepted, half done": {baseline: "request 202;" + due + charge, run: "request 0;" + due, want: "orders?"},

		"accepted at the second attempt": {baseline: "request 200;" + charge, run: "request 500; again 200;" + charge},
		"done at both attempts": {
			baseline: "request 200;" + charge, run: "request 0;" + charge + "again 200;" + charge, want: "DONE TWICE: 1 order, 2 calls to stripe (POST /charge)",
		},
		"never accepted, all done": {baseline: "request 200;" + charge + payment, run: "request 500;" + charge + payment + "again 500"},
		"accepted, lost, and then not found": {
			other:    "request 201;" + payment,
			baseline: "request 201;" + payment + "request 200", run: "request 201; request 404",
			want: "LOST: no row in lease_payments",
		},
		"refused, nothing done": {baseline: "request 200;" + charge, run: "request 402"},
		"refused, but done": {
			baseline: "request 200;" + charge, run: "request 402;" + charge, want: "LOST: the client gets 402, but 1 call arrived at stripe (POST /charge)",
		},
		"a copy is refused as a repeat": {baseline: "request 200;" + charge, run: "request 0;" + charge + "again 409"},
		"accepted instead of saved": {
			baseline: `request 200; plans 1* {"plan": "pro"}|{"plan": "free"}`, run: "request 200",
			want: "LOST: plans.plan is free instead of pro",
		},

		"gives up at a rate limit": {
			baseline: due + charge + paid, run: due + refusal + `orders 1 {"status": "skipped"}`, told: true,
			want: "LOST: no call arrived at stripe (POST /charge), and orders.status is skipped",
		},
		"gives up in an outage": {baseline: due + charge + paid, run: due + refusal + "step outage;" + failure, refused: due + failure, want: "orders.status:failed?"},
		"gives up in an outage, after the call": {
			baseline: due + charge + paid, run: due + charge + "step outage;" + failure, refused: due + failure,
			want: "LOST: 1 call arrived at stripe (POST /charge), and orders.status is failed",
		},
		"a mail in flight at each of two faults": {baseline: mail, run: mail + "fault; start;" + mail + "fault; start;" + mail, want: "note"},

		"no start":              {baseline: charge, run: charge + "fault; start; crash; start; crash", want: "WON'T START: every later start fails with an error"},
		"no start, fault or no": {baseline: charge + "exit; start; crash", run: charge + "fault; start; crash; start; crash"},
		"no exit":               {baseline: charge + "exit", run: charge + "fault", want: "STUCK: the worker hangs and never exits"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			b := trial{
				idle:     c.idle,
				baseline: c.baseline,
				refused:  c.refused,
				other:    c.other,
				job:      c.job,
				roles:    c.roles,
			}.learn(t)
			run := historyOf(t, "2026-05-05", c.run)
			v := b.Judge(JudgedRun{History: run, DefiniteError: c.told})
			if got := verdict(v); got != c.want {
				t.Errorf("got %q, want %q", got, c.want)
			}
			for _, d := range v.Findings() {
				if e := d.Expectation; e.Group != "" && d.Shape != Refused && (e.holds(run) || !e.holds(b.Later)) {
					t.Errorf("%+v does not tell the run from the baseline", e)
				}
			}
		})
	}
}

func TestTwoJobs(t *testing.T) {
	t.Parallel()
	const second = `POST stripe.charge {"amount": 5300};`
	for name, c := range map[string]struct{ baseline, run, want string }{
		"a charge each":        {charge, charge + second, ""},
		"one key for both":     {charge, charge + "REPLAY stripe.charge {}", "LOST: 2 orders, 1 call"},
		"only the first":       {charge, charge, "LOST: 2 orders, 1 call"},
		"only the last":        {charge, second, "stripe.charge:batch?"},
		"the first again":      {charge, charge + charge + second, "DONE TWICE: 2 orders, 3 calls"},
		"their sum":            {charge, `POST stripe.charge {"amount": 10200}`, "stripe.charge:batch?"},
		"a batch":              {`POST bank.pay {"all": [4900]}`, `POST bank.pay {"all": [4900, 5300]}`, "bank.pay:batch?"},
		"one ping for both":    {`POST cdn.purge {}`, `POST cdn.purge {}`, "cdn.purge:batch?"},
		"one row for both":     {payment, payment, "LOST: 2 orders, 1 row in lease_payments"},
		"one balance for both": {`wallets 1 {"balance": 4900}`, `wallets 1 {"balance": 4900}; wallets 1 {"balance": 10200}`, ""},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			got := verdict(trial{baseline: c.baseline, two: c.run, other: c.run, job: "4900"}.learn(t).Judge(
				JudgedRun{History: historyOf(t, "2026-05-05", c.run), RunKind: TwoJobs}))
			if got != c.want {
				t.Errorf("got %q, want %q", got, c.want)
			}
		})
	}
}

func TestTwoJobsAgainstTheSameInTurn(t *testing.T) {
	t.Parallel()
	balance := func(from int, values ...int) string {
		script := fmt.Sprintf(`wallets 7* {"balance": %d}|{"balance": %d};`, values[0], from)
		for _, value := range values[1:] {
			script += fmt.Sprintf(`wallets 7 {"balance": %d};`, value)
		}
		return script
	}
	then := func(amount int) string { return fmt.Sprintf(`%s POST stripe.charge {"amount": %d}`, charge, amount) }
	reverse := map[string]string{"the last one stays": balance(0, 5300, 4900)}
	const lost = "WRONG: with 2 orders, wallets.balance is %d instead of 10300"
	for name, c := range map[string]struct{ baseline, together, inTurn, want string }{
		"both at once":       {balance(100, 5000), balance(100, 10300), balance(100, 5000, 10300), ""},
		"only the first":     {balance(100, 5000), balance(100, 5000), balance(100, 5000, 10300), fmt.Sprintf(lost, 5000)},
		"one over the other": {balance(100, 5000), balance(100, 5000, 5400), balance(100, 5000, 10300), fmt.Sprintf(lost, 5400)},
		"the last one stays": {balance(0, 4900), balance(0, 5300, 4900), balance(0, 4900, 5300), ""},
		"a bonus a day":      {balance(0, 50), balance(0, 50), balance(0, 50, 100), ""},
		"a total in memory":  {charge, then(10200), then(5300), "WRONG: with 2 orders, the call to stripe has amount 10200 instead of 5300"},
		"a stale amount":     {charge, then(4900), then(5300), "WRONG: with 2 orders, one call to stripe (POST /charge) is made twice, and another never"},
		"a total in a table": {charge, then(10200), then(10200), ""},
		"one price":          {charge, then(4900), then(4900), ""},
	} {
		scripts := trial{baseline: c.baseline, two: c.together, other: c.inTurn, reverse: reverse[name], job: "4900"}
		run := JudgedRun{History: historyOf(t, "2026-05-05", c.together), RunKind: TwoJobs}
		got := verdict(scripts.learn(t).Judge(run))
		if got != c.want {
			t.Errorf("%s: got %q, want %q", name, got, c.want)
		}
	}
}

func TestOrders(t *testing.T) {
	t.Parallel()
	const (
		first, second = `wallets 7* {"balance": 5000}|{"balance": 100};`, `wallets 7* {"balance": 5400}|{"balance": 100};`
		both          = `wallets 7 {"balance": 10300};`
		ann, bob      = `seats 1* {"holder": "ann"}|{"holder": "nobody"};`, `seats 1* {"holder": "bob"}|{"holder": "nobody"};`
		low, high     = `PUT crm.limit {"is": "low"};`, `PUT crm.limit {"is": "high"};`
		invoice       = `invoices 1 {"number": 1};`
	)
	pays := func(customer string, amount int) string {
		return fmt.Sprintf(`POST bank.pay {"customer": %q, "amount": %d};`, customer, amount)
	}
	for name, c := range map[string]struct{ baseline, other, run, want string }{
		"both sums":                  {first + both, second + both, second + both, ""},
		"a lost update":              {first + both, second + both, second + `wallets 7 {"balance": 5000}`, "WRONG: wallets.balance is 5000 instead of 10300"},
		"both send the last PUT":     {low + high, low + high, high + high, ""},
		"both send the first PUT":    {low + high, low + high, low + low, "DONE TWICE: one call to crm (PUT /limit) is made twice, and another never"},
		"either may win":             {ann, bob, bob, ""},
		"a webhook that must win":    {ann, "", bob, "WRONG: seats.holder is bob instead of ann"},
		"ids drawn in another order": {pays("cus_SEQ", 4900) + pays("cus_2SEQ", 5300), "", pays("cus_2", 4900) + pays("cus_1", 5300), ""},
		"each pays for the other": {
			pays("ann", 4900) + pays("bob", 5300), "", pays("bob", 4900) + pays("ann", 5300),
			"WRONG: the call to bank has customer bob instead of ann; WRONG: the call to bank has customer ann instead of bob",
		},
		"a row that two jobs add once": {
			`deposits 1 {}; accounts 1 {"name": "shop"}`, `deposits 1 {}; accounts 1 {"name": "shop"}`,
			`deposits 1 {}; accounts 1 {"name": "shop"}; accounts 2 {"name": "shop"}`, "DONE TWICE: 2 rows in accounts instead of 1",
		},
		"a 5xx that only the rival causes": {
			"request 200;" + invoice, "request 200;" + invoice, "request 500; again 200;" + invoice,
			"WRONG:  gets 500, only because of a concurrent request",
		},
		"a 5xx that comes in turn too": {"request 200;" + invoice, "request 503; again 200;" + invoice, "request 503; again 200;" + invoice, ""},
		"one number for two rows": {
			invoice + `invoices 2 {"number": 2}`, invoice + `invoices 2 {"number": 2}`, invoice + `invoices 2 {"number": 1}`,
			"WRONG: 2 rows in invoices have the same number, 1",
		},
	} {
		run := JudgedRun{History: historyOf(t, "2026-05-05", c.run), RunKind: Race}
		if c.other == "" {
			run.RunKind = AnyOrder
		}
		found := trial{baseline: c.baseline, two: c.baseline, other: c.other, job: "10200"}.learn(t).Judge(run)
		if got := verdict(found); got != c.want {
			t.Errorf("%s: got %q, want %q", name, got, c.want)
		}
	}
}

func TestOfTwoJobsOneIsRefusedAndBothAreDone(t *testing.T) {
	t.Parallel()
	const first, second = `request 200 POST /pay; POST bank.pay {"amount": 4900};`, `POST /pay; POST bank.pay {"amount": 5300}`
	both := first + "rival 200 " + second
	model := trial{baseline: first, two: both, other: first}.learn(t)
	found := model.Judge(JudgedRun{History: historyOf(t, "2026-05-05", first+"rival 400 "+second), RunKind: Race})
	const want = "LOST: the client gets 400, but there are 2 calls to bank (POST /pay)"
	if got := verdict(found); got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestATestThatGivesUpLeavesItsLaterRequestsOut(t *testing.T) {
	t.Parallel()
	const whole = "request 200 POST /orders; request 200 GET /orders/1; request 200 POST /pay; request 200 POST /logout"
	b := trial{baseline: whole}.learn(t)
	for run, want := range map[string]string{
		whole: "[[]]",
		"request 200 POST /orders; request 404 GET /orders/1; request 200 GET /orders/1; request 200 POST /pay; request 200 POST /logout": "[[]]",
		"request 200 POST /orders; request 404 GET /orders/1; request 404 GET /orders/1":                                                  "[[{job 2} {job 3} {job 4}]]",
		"request 200 POST /orders; request 200 GET /orders/7; request 200 POST /logout":                                                   "[[{job 3}]]",
		"request 200 POST /orders; request 200 GET /orders/1; request 500 POST /pay":                                                      "[[{job 4}] [{job 4} {job 3}]]",
	} {
		if got := fmt.Sprint(b.withholdableSets(b.requestsOf(historyOf(t, "2026-05-05", run)))); got != want {
			t.Errorf("%s: may be without %s, want %s", run, got, want)
		}
	}
}

func TestWhileAKeyKeepsAnErrorTheJobMayWaitButNotFail(t *testing.T) {
	t.Parallel()
	b := trial{baseline: due + claim + charge + paid, refused: due + claim + failure}.learn(t)
	for run, want := range map[string]string{
		due + claim + charge: "",
		due + claim + charge + `orders 1 {"status": "review"}`: "orders.status:review?",
		due + claim + charge + failure:                         "LOST: 1 call arrived at stripe (POST /charge), and orders.status is failed",
		due + claim + charge + charge + paid:                   "DONE TWICE: 1 order, 2 calls to stripe (POST /charge)",
	} {
		judged := b.Judge(JudgedRun{History: historyOf(t, "2026-05-05", run), RunKind: StoredError})
		if got := verdict(judged); got != want {
			t.Errorf("%s: got %q, want %q", run, got, want)
		}
	}
}

// A blocked job may stop at an earlier value of a generated field, but not at one that the field never has.
func TestGeneratedValueOfBlockedJob(t *testing.T) {
	t.Parallel()
	const (
		inserted = `passes 1 {"value": %q};`
		updated  = `passes 1* {"value": %q}|{"value": null};`
	)
	for name, c := range map[string]struct {
		write, first, last, got string
		passes                  bool
	}{
		"the grace period":              {inserted, "DATE 03:00:00", "DATE 22:00:00", "DATE 03:00:00", true},
		"years instead of hours":        {inserted, "DATE 03:00:00", "DATE 22:00:00", "2028-05-05 03:00:00", false},
		"the grace period, old row":     {updated, "DATE 03:00:00", "DATE 22:00:00", "DATE 03:00:00", true},
		"years, old row":                {updated, "DATE 03:00:00", "DATE 22:00:00", "2028-05-05 03:00:00", false},
		"hours instead of minutes":      {inserted, "DATE 01:15:00", "DATE 22:00:00", "DATE 16:00:00", false},
		"cleared by the payment":        {inserted, "DATE 03:00:00", "", "DATE 03:00:00", true},
		"years, cleared by the payment": {inserted, "DATE 03:00:00", "", "2028-05-05 03:00:00", false},
		"a provisional number":          {inserted, "draft 47DAY", "final 47DAY", "draft 47DAY", true},
		"a missing number":              {inserted, "draft 47DAY", "final 47DAY", "undefined", false},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			b := trial{
				baseline: due + fmt.Sprintf(c.write, c.first) + charge + fmt.Sprintf(inserted, c.last) + paid,
				roles:    compare.Roles{"passes.value": compare.Result},
			}.learn(t)
			run := historyOf(t, "2026-05-05", due+fmt.Sprintf(c.write, c.got)+charge)
			got := verdict(b.Judge(JudgedRun{History: run, RunKind: StoredError}))
			if strings.Contains(got, "passes.value") == c.passes {
				t.Errorf("verdict = %q, want a pass: %t", got, c.passes)
			}
		})
	}
}

func TestTwins(t *testing.T) {
	t.Parallel()
	const both = charge + `POST stripe.charge {"amount": 5300}`
	for name, c := range map[string]struct{ twins, others, want string }{
		"a charge each":         {charge + charge, both, ""},
		"a key from the amount": {charge + "REPLAY stripe.charge {}", both, "LOST: 2 orders with equal amounts, 1 call"},
		"a batch":               {`POST stripe.charge {"amount": 9800}`, `POST stripe.charge {"amount": 10200}`, ""},
	} {
		model := trial{baseline: charge, two: c.others}.learn(t)
		got := verdict(model.Judge(JudgedRun{History: historyOf(t, "2026-05-05", c.twins), RunKind: EqualAmounts}))
		if got != c.want {
			t.Errorf("%s: got %q, want %q", name, got, c.want)
		}
	}
}

func TestWhatIsSetAsideIsListed(t *testing.T) {
	t.Parallel()
	const alive = `workers 1 {"at": "DATE"};`
	b := trial{
		idle:     alive,
		baseline: alive + due + charge + `job_log 1 {"line": "a"};` + paid,
		roles:    compare.Roles{"*_log": compare.Ignore},
	}.learn(t)
	want := []string{
		"data that also changes without a job: workers", "generated values, such as ids and times: orders.made",
		"data with the role ignore: job_log",
	}
	if got := b.Excluded(); !slices.Equal(got, want) {
		t.Errorf("set aside: %q, want %q", got, want)
	}
	if got, want := b.Compared(), []string{"POST /charge at stripe", "orders"}; !slices.Equal(got, want) {
		t.Errorf("compared: %q, want %q", got, want)
	}
}

func TestACallThatComesAnyway(t *testing.T) {
	const job = `orders 1 {"state": "paid"};`
	for _, c := range []struct{ name, one, two, want string }{
		{"telemetry", `{"orders": "few", "memory": 24}`, `{"orders": "few", "memory": 24}`, ""},
		{"a batch", `{"orders": [1]}`, `{"orders": [1, 2]}`, "partner.sync:batch?"},
		{"a batch that drops the second job", `{"orders": ["A7"]}`, `{"orders": ["A7"]}`, "LOST: 2 orders, 1 call"},
	} {
		run := func(script string) history.History { return historyOf(t, "2026-05-05", script) }
		baseline, two := run(job+"POST partner.sync "+c.one), run(job+"POST partner.sync "+c.two)
		b := Learn(CalibrationData{Noun: "order", Samples: compare.Samples{
			Start:    run(`POST partner.sync {"orders": "none", "memory": 24}`),
			Baseline: baseline,
			Later:    baseline,
			Two:      two,
			OwnWords: []string{"A7"},
		}})
		b = b.With(func(CalibrationRun) history.History { return two })
		if got := verdict(b.Judge(JudgedRun{History: two, RunKind: TwoJobs})); got != c.want {
			t.Errorf("%s: got %q, want %q", c.name, got, c.want)
		}
	}
}

func TestAPollWithoutAReplyIsNoHeartbeat(t *testing.T) {
	poll := &history.Operation{Kind: history.Query, Blocking: true, Command: history.Command{Verb: "brpop"}}
	if beats := (history.History{Operations: []*history.Operation{poll}}).Heartbeats(); len(beats) > 0 {
		t.Errorf("%v would get no fault when it takes a job", beats)
	}
}
