package judge

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"lostreply/harness/history"
)

// historyOf makes a history from lines. DATE and the digit DAY differ in each run.
//
//	TABLE ID {JSON}        sets these fields of a row; an id with * has existed before, with the fields after |
//	TABLE ID gone          removes it
//	redis KEY JSON         sets a key
//	queue NAME JSON        adds a message to a queue; "queue NAME gone" removes the last one
//	POST SERVICE.CALL {…}  is a call that takes effect; so are PUT and DELETE
//	READ, REPLAY, REFUSED  are calls that do not; the field key of a call is its idempotency key
//	file PATH              writes a file
//	later                  lets two hours pass
//	fault                  kills the worker at the last reply
//	start, crash, exit     begin and end an incarnation of the worker
//	request STATUS         is a request of the job's sender; "again STATUS" is a copy of the last one
//	step KIND TEXT         is a step of the scenario
func historyOf(t *testing.T, date, script string) history.History {
	t.Helper()
	h := history.History{Start: time.Unix(1e9, 0)}
	var sendings int
	var passed time.Duration
	values, sequence, worker := map[string]any{}, 0, history.WorkerID{Worker: "worker", Incarnation: 1}
	h.Workers = []history.Worker{{WorkerID: worker, Program: "worker"}}
	parse := func(text string) any {
		value, err := history.Plain(json.RawMessage(text))
		if err != nil {
			t.Fatalf("%s: %v", text, err)
		}
		return value
	}
	add := func(op history.Operation) *history.Operation {
		op.ID, op.WorkerID, sequence = len(h.Operations)+1, worker, sequence+2
		op.Request.Sequence, op.Reply.Sequence, op.Request.Time, op.Reply.Time = sequence-1, sequence, passed, passed
		h.Operations = append(h.Operations, &op)
		return &op
	}
	for _, line := range strings.Split(strings.NewReplacer("DATE", date, "DAY", date[len(date)-1:]).Replace(script), ";") {
		words := append(strings.SplitN(strings.TrimSpace(line), " ", 3), "", "")
		switch first, second, rest := words[0], words[1], words[2]; first {
		case "":
		case "later":
			passed += 2 * time.Hour
		case "file":
			h.Effects = append(h.Effects, history.Effect{Kind: history.FileEffect, Object: second, After: "digest"})
		case "fault":
			h.Operations[len(h.Operations)-1].Fault = "kill"
		case "start":
			worker.Incarnation++
			h.Workers = append(h.Workers, history.Worker{WorkerID: worker, Program: "worker", After: sequence})
		case "crash", "exit":
			h.Workers[len(h.Workers)-1].Ending = map[string]string{"crash": "exit 1", "exit": "exit 0"}[first]
		case "step":
			h.Steps = append(h.Steps, history.Step{Kind: second, Text: rest, After: sequence})
		case "request", "again":
			if first == "request" {
				sendings++
			}
			op := add(history.Operation{Kind: history.PeerCall, Sending: sendings})
			op.Worker = "job"
			_, _ = fmt.Sscan(second, &op.Status)
		case "POST", "PUT", "DELETE", "READ", "REPLAY", "REFUSED":
			service, name, _ := strings.Cut(second, ".")
			op := add(history.Operation{
				Kind: history.ServiceCall, To: service, Server: service, Names: []string{second}, Access: history.Changes,
				Command: history.Command{Verb: first, Object: "/" + name}, Call: &history.Call{Name: name, Accepted: true},
			})
			op.Call.ID, op.Call.Replayed = fmt.Sprint("ch_", len(h.Calls(second))), first == "REPLAY"
			if first == "READ" {
				op.Access = history.Reads
			}
			if op.Call.Accepted = first != "REFUSED"; !op.Call.Accepted {
				continue
			}
			op.Call.Key, _ = parse(rest).(map[string]any)["key"].(string)
			if op.Call.Replayed {
				op.Call.Key = "key"
				continue
			}
			h.Effects = append(h.Effects, history.Effect{Place: service, Kind: history.CallEffect, Object: name, Operation: op.ID,
				After: map[string]any{"method": first, "path": op.Object, "fields": parse(rest)}})
		case "queue":
			add(history.Operation{Kind: history.Query, Access: history.Changes, Command: history.Command{Verb: "send"}})
			e := history.Effect{Place: "broker", Kind: history.MessageEffect, Object: second, ID: fmt.Sprint(sequence)}
			if last, _ := values[second].(history.Effect); rest == "gone" {
				e.ID, e.Before = last.ID, last.After
			} else {
				e.After = parse(rest)
			}
			h.Effects, values[second] = append(h.Effects, e), e
		case "redis":
			add(history.Operation{Kind: history.Query, Access: history.Changes, Command: history.Command{Verb: "set"}})
			h.Effects = append(h.Effects, history.Effect{
				Place: "redis", Kind: history.KeyEffect, Object: second, Before: values[second], After: parse(rest),
			})
			values[second] = parse(rest)
		default:
			id := strings.TrimSuffix(second, "*")
			rest, old, existed := strings.Cut(rest, "|")
			if existed {
				values[first+id] = parse(old)
			}
			e := history.Effect{Place: "main", Kind: history.RowEffect, Object: first, ID: id, Before: values[first+id]}
			e.Committed = h.Start.Add(passed)
			if rest != "gone" {
				row := map[string]any{"id": json.Number(id)}
				before, _ := e.Before.(map[string]any)
				if before != nil {
					before["id"] = row["id"]
				}
				for _, fields := range []map[string]any{before, parse(rest).(map[string]any)} {
					for name, value := range fields {
						row[name] = value
					}
				}
				e.After = row
			}
			add(history.Operation{Kind: history.Query, Access: history.Changes, Command: history.Command{Verb: "write", Object: first}})
			h.Effects, values[first+id] = append(h.Effects, e), e.After
		}
	}
	return h
}

func normOf(t *testing.T, idle, clean string) *Norm {
	t.Helper()
	return Learn(Experiments{
		Start: historyOf(t, "2026-01-01", idle), Restart: historyOf(t, "2026-01-02", idle),
		Clean: [2]history.History{historyOf(t, "2026-01-01", clean), historyOf(t, "2027-02-03", clean)},
		Noun:  "order", Senders: []string{"job"}, Unavoidable: []string{"smtp.send", "broker"},
	})
}

// verdict has the findings, or else "note", or else nothing.
func verdict(all []Difference) string {
	var findings []string
	for _, d := range all {
		if d.Kind != Note {
			findings = append(findings, d.Headline()+": "+d.Text)
		}
	}
	if len(findings) == 0 && len(all) > 0 {
		return "note"
	}
	return strings.Join(findings, "; ")
}

const (
	due      = `orders 1 {"status": "due", "made": "DATE"};`
	claim    = `orders 1 {"status": "taken"};`
	paid     = `orders 1 {"status": "paid"};`
	charge   = `POST stripe.charge {"amount": 4900};`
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
	for name, c := range map[string]struct{ idle, clean, run, refused, want string }{
		"nothing differs but the date": {clean: due + charge + paid, run: due + charge + paid},

		"a call twice": {clean: due + charge + paid, run: due + charge + "fault;" + charge + paid, want: "DONE TWICE: 1 order, 2 calls"},
		"a call never": {clean: due + paid + charge, run: due + paid + "fault", want: "LOST: 1 order, no call to stripe"},
		"the same key": {clean: charge, run: charge + "fault; REPLAY stripe.charge {}", want: "note"},
		"the same PUT": {clean: `PUT crm.user {"a": 1}`, run: `PUT crm.user {"a": 1}; fault; PUT crm.user {"a": 1}`},
		"a read twice": {clean: `READ shop.graphql {};` + charge, run: `READ shop.graphql {}; READ shop.graphql {};` + charge},
		"another body": {clean: charge, run: `POST stripe.charge {"amount": 0}`, want: "WRONG: the call to stripe has amount 0, and not 4900"},
		"a later id":   {clean: `POST crm.note {"invoice_id": 1, "text": "for ch_1"}`, run: `POST crm.note {"invoice_id": 2, "text": "for ch_2"}`},
		"a reference to a later id": {
			clean: `events 2 {"kind": "invite"}; revisions 1 {"event": 2}`, run: `events 3 {"kind": "invite"}; revisions 1 {"event": 3}`,
		},
		"a number that only looks like one": {
			clean: `events 2 {"kind": "invite"}; parcels 1 {"items": 2}`, run: `events 2 {"kind": "invite"}; parcels 1 {"items": 3}`,
			want: "WRONG: parcels.items is 3, and not 2",
		},
		"a dated text": {
			clean: charge + `POST crm.note {"text": "DATE: 49.00 paid"}`, run: charge + `POST crm.note {"text": "DATE: 0.00 paid"}`,
			want: "WRONG: the call to crm has text 2026-05-05: 0.00 paid, and not 2026-01-01: 49.00 paid",
		},
		"one of two jobs twice": {
			clean: `POST a.b {"ref": "o-1"}; POST a.b {"ref": "o-2"}`, run: `POST a.b {"ref": "o-2"}; POST a.b {"ref": "o-2"}`,
			want: "DONE TWICE: one call is made twice, and another never; LOST: one call is made twice, and another never",
		},
		"also at another service": {
			clean: charge, run: charge + `fault; POST adyen.pay {"amount": {"value": "49.00"}}`,
			want: "DONE TWICE: 1 order, 1 call at stripe and one at adyen",
		},
		"only at another service": {clean: charge, run: `POST adyen.pay {"amount": 4900}`, want: "note"},
		"an error tracker":        {clean: charge, run: charge + `fault; POST sentry.event {"order": 1}`, want: "note"},
		"an alert by mail": {
			clean: mail, want: "note",
			run: mail + `POST smtp.send {"to": "ops@example.com", "from": "shop@example.com", "subject": "alert", "text": "down"}`,
		},
		"a refund": {
			clean: due + charge + paid, run: due + charge + `POST stripe.refund {"charge": "ch_1"};` + paid,
			want: "LOST: 1 order, and its call is undone",
		},
		"a refund, and then it gives up": {
			clean: due + charge + paid, run: due + charge + `POST stripe.refund {"charge": "ch_1"};` + failure,
			want: "LOST: no call arrived, and orders.status is failed",
		},
		"a mail in flight": {clean: due + mail + paid, run: due + mail + "fault; start;" + mail + paid, want: "note"},
		"a mail before the last write": {
			clean: due + mail + claim + paid, run: due + mail + claim + "fault; start;" + mail + paid,
			want: "DONE TWICE: 1 order, 2 calls",
		},
		"a mail before the last call": {
			clean: mail + charge, run: mail + charge + "fault; start;" + mail, want: "DONE TWICE: 1 order, 2 calls",
		},
		"a mail in flight beside a charge": {
			clean: charge + mail, run: charge + mail + "fault; start;" + charge + mail, want: "DONE TWICE: 1 order, 2 calls",
		},

		"a row twice, whatever its name": {
			clean: due + payment + paid, run: due + payment + strings.Replace(payment, " 1 ", " 2 ", 1) + paid,
			want: "DONE TWICE: 2 rows in lease_payments, and not 1",
		},
		"a log with the amount": {
			clean: `payment_log 1 {"cents": 4900}`, run: `payment_log 1 {"cents": 4900}; payment_log 2 {"cents": 4900}`,
			want: "DONE TWICE: 2 rows in payment_log, and not 1",
		},
		"a log": {clean: charge + `job_log 1 {"line": "a"}`, run: charge + `job_log 1 {"line": "a"}; job_log 2 {"line": "a"}`, want: "note"},
		"a log by another name": {
			clean: charge + `diary 1 {"line": "attempt 1"}`, want: "note",
			run: charge + `diary 1 {"line": "attempt 1"}; diary 2 {"line": "attempt 2"}`,
		},
		"a row after an error": {clean: charge, run: charge + `oops 1 {"text": "reset"}`, want: "note"},
		"a skipped id":         {clean: payment, run: strings.Replace(payment, " 1 ", " 2 ", 1)},
		"a row never":          {clean: due + paid + payment, run: due + paid, want: "LOST: no row in lease_payments, and not 1"},
		"a balance twice": {
			clean: `wallets 7* {"data": {"balance": 149}}|{"data": {"balance": 100}}`,
			run:   `wallets 7* {"data": {"balance": 149}}|{"data": {"balance": 100}}; wallets 7 {"data": {"balance": 198}}`,
			want:  "DONE TWICE: wallets.data.balance is 198, and not 149",
		},
		"a balance that depends on the date, twice": {
			clean: `wallets 7* {"balance": 1DAY0}|{"balance": 100}`,
			run:   `wallets 7* {"balance": 1DAY0}|{"balance": 100}; wallets 7 {"balance": 200}`,
			want:  "DONE TWICE: wallets.balance moves 2 times, and not 1",
		},
		"a refund less its fee, only after a fault": {
			clean: charge, run: charge + `fault; wallets 7* {"balance": 4970}|{"balance": 100}`, want: "WRONG: it changes wallets",
		},
		"a small amount at another service": {
			clean: `POST mollie.pay {"amount": {"value": "9.99"}}`,
			run:   `POST mollie.pay {"amount": {"value": "9.99"}}; fault; POST stripe.charge {"amount": 999}`,
			want:  "DONE TWICE: 1 order, 1 call at mollie and one at stripe",
		},
		"a balance never": {
			clean: due + paid + `wallets 7* {"balance": 149}|{"balance": 100}`, run: due + paid,
			want: "LOST: wallets.balance is 100, and not 149",
		},
		"an upsert of one twice": {
			clean: `wallets 1 {"credits": 1}`, run: `wallets 1 {"credits": 1}; wallets 1 {"credits": 2}`,
			want: "DONE TWICE: wallets.credits is 2, and not 1",
		},
		"a field of a hash twice": {
			clean: `redis stock {"a": "1", "b": "x"}`, run: `redis stock {"a": "1", "b": "x"}; redis stock {"a": "2", "b": "x"}`,
			want: "DONE TWICE: stock[a] is 2, and not 1",
		},
		"an item twice": {clean: `redis jobs ["a"]`, run: `redis jobs ["a"]; redis jobs ["a", "a"]`, want: "DONE TWICE: 2 items in jobs, and not 1"},
		"a counter of claims, whatever its name": {
			clean: `orders 1 {"s": "due", "n": 0}; orders 1 {"s": "taken", "n": 1}; orders 1 {"s": "paid"}`,
			run:   `orders 1 {"s": "due", "n": 0}; orders 1 {"s": "taken", "n": 1}; orders 1 {"n": 2}; orders 1 {"s": "paid"}`,
			want:  "note",
		},
		"a counter that also counts refusals": {
			clean: counted1 + charge + paid, run: counted1 + `orders 1 {"n": 2};` + charge + paid, refused: counted1 + refusal,
			want: "note",
		},
		"a counter of successes": {
			clean: `orders 1 {"n": 0};` + charge + `orders 1 {"n": 1};` + paid, refused: `orders 1 {"n": 0};` + refusal,
			run:  `orders 1 {"n": 0};` + charge + `orders 1 {"n": 1}; orders 1 {"n": 2};` + paid,
			want: "DONE TWICE: orders.n is 2, and not 1",
		},
		"a log of requests": {clean: logged + charge, run: logged + logged2 + charge, refused: logged + refusal, want: "note"},
		"a log of successes": {
			clean: charge + logged, run: charge + logged + logged2, refused: refusal,
			want: "DONE TWICE: 2 rows in api_log, and not 1",
		},
		"a debit before the call": {
			clean: `credit_log 1 {"amount": 4900};` + charge, refused: `credit_log 1 {"amount": 4900};` + refusal,
			run:  `credit_log 1 {"amount": 4900}; credit_log 2 {"amount": 4900};` + charge,
			want: "DONE TWICE: 2 rows in credit_log, and not 1",
		},
		"a balance with a fee, twice": {
			idle: fee, clean: fee + `wallets 7 {"balance": 5888}`,
			run:  fee + `wallets 7 {"balance": 5888}; wallets 7 {"balance": 5876}; wallets 7 {"balance": 10776}`,
			want: "DONE TWICE: the order moves wallets.balance by 9800, and not by 4900",
		},
		"a balance with a fee, never": {
			idle: fee, clean: fee + `wallets 7 {"balance": 5888}`, run: fee,
			want: "LOST: the order moves wallets.balance by 0, and not by 4900",
		},
		"a balance with more fees": {
			idle: fee, clean: fee + `wallets 7 {"balance": 5888}`,
			run: fee + `wallets 7 {"balance": 976}; wallets 7 {"balance": 5876}`,
		},
		"the last error": {clean: due + paid, run: due + `orders 1 {"problem": "reset"};` + paid, want: "note"},

		"a counter of starts": {
			idle:  `app 1* {"n": 1}|{"n": 0}`,
			clean: `app 1* {"n": 1}|{"n": 0};` + charge, run: `app 1* {"n": 1}|{"n": 0}; app 1 {"n": 2};` + charge,
		},
		"a table with heartbeats and money": {
			idle:  `events 1 {"kind": "alive", "at": "DATE"}; events 2 {"kind": "alive", "at": "DATE"}`,
			clean: `events 1 {"kind": "alive", "at": "DATE"}; events 2 {"kind": "paid"}`,
			run:   `events 1 {"kind": "alive", "at": "DATE"}; events 2 {"kind": "alive", "at": "x"}; events 3 {"kind": "paid"}; events 4 {"kind": "paid"}`,
			want:  "DONE TWICE: 2 rows in events, and not 1",
		},

		"stuck":             {clean: due + claim + charge + paid, run: due + claim + "fault", want: "STUCK: orders.status stays taken"},
		"left in the queue": {clean: due + charge + "orders 1 gone", run: due + "fault", want: "STUCK: the job stays in orders"},
		"failed, but charged": {
			clean: due + charge + paid, run: due + charge + `fault; orders 1 {"status": "failed"}`,
			want: "LOST: 1 call arrived, and orders.status is failed",
		},
		"failed in other words": {
			clean: due + charge + paid, run: due + `fault; orders 1 {"status": "kaputt"}`,
			refused: due + `orders 1 {"status": "kaputt"}`, want: "LOST: no call arrived, and orders.status is kaputt",
		},
		"parked in other words": {
			clean: due + charge + paid, run: due + charge + `fault; orders 1 {"status": "unklar"}`,
			refused: due + `orders 1 {"status": "kaputt"}`, want: "note",
		},
		"set aside, although it could be repeated": {
			clean: due + keyed + paid, run: due + keyed + `fault; orders 1 {"status": "again"}`,
			refused: due + `orders 1 {"status": "kaputt"}`, want: "STUCK: orders.status is again, and nothing takes it up again",
		},
		"parked for a human, although it could be repeated": {
			clean: due + keyed + paid, run: due + keyed + `fault; orders 1 {"status": "review"}`, want: "note",
		},
		"parked after two charges": {
			clean: due + charge + paid, run: due + charge + charge + `orders 1 {"status": "unknown"}`,
			want: "DONE TWICE: 1 order, 2 calls",
		},
		"a word that no step of the job sets is no state, and excuses nothing": {
			clean: `orders 1 {"status": "due", "via": "shop"};` + charge + paid, run: `orders 1 {"status": "due", "via": "app"}; fault;` + paid,
			want: "LOST: 1 order, no call to stripe; WRONG: orders.via is app, and not shop",
		},
		"a dead message, but charged": {
			clean: `queue jobs {"body": "1"};` + charge + `queue jobs gone`,
			run:   `queue jobs {"body": "1"};` + charge + `fault; queue jobs gone; queue attic {"body": "1", "dead": true}`,
			want:  "LOST: 1 call arrived, and its message is dead, in attic",
		},
		"the same message again": {
			clean: `queue news {"body": "1"}`, run: `queue news {"body": "1"}; fault; queue news {"body": "1"}`, want: "note",
		},
		"a message again, with another id": {
			clean: `queue news {"body": "id-DAY-1"}`, run: `queue news {"body": "id-DAY-1"}; fault; queue news {"body": "id-DAY-2"}`,
			want: "DONE TWICE: 2 messages in news, and not 1",
		},
		"the same message again, with a later time": {
			clean: `queue news {"body": "1", "at": 100000000DAY000}`, want: "note",
			run: `queue news {"body": "1", "at": 1000000001000}; fault; queue news {"body": "1", "at": 1000000900000}`,
		},
		"a message again, with an id that is as long as a time": {
			clean: `queue news {"body": "1", "n": 200000000000000000DAY}`,
			run:   `queue news {"body": "1", "n": 2000000000000000007}; fault; queue news {"body": "1", "n": 2000000000000000008}`,
			want:  "DONE TWICE: 2 messages in news, and not 1",
		},
		"a dead letter, but charged": {
			clean: due + charge + "orders 1 gone", run: due + charge + `fault; orders 1 gone; dead_letters 1 {"job": 1}`,
			want: "LOST: 1 call arrived, and it adds to dead_letters",
		},
		"done, with an error and no call": {
			clean: due + charge + paid, run: due + `fault; oops 1 {"text": "reset"};` + paid, want: "LOST: 1 order, no call to stripe",
		},

		"a result that expires is lost": {
			clean: `request 200; posts 1 {"text": "hi"}; later; posts 1 gone`, run: "request 200; later",
			want: "LOST: no row in posts, and not 1",
		},
		"a result that expires is doubled": {
			clean: `posts 1 {"text": "hi"}; later; posts 1 gone`,
			run:   `posts 1 {"text": "hi"}; fault; posts 2 {"text": "hi"}; later; posts 1 gone; posts 2 gone`,
			want:  "DONE TWICE: 2 rows in posts, and not 1",
		},
		"a result that expires is undone at once, and made again": {
			clean: `posts 1 {"text": "hi"}; later; posts 1 gone`,
			run:   `posts 1 {"text": "hi"}; fault; posts 1 gone; posts 2 {"text": "hi"}; later; posts 2 gone`,
		},
		"a job that waits for hours does not expire": {
			clean: `jobs 1 {"kind": "remind"}; later;` + mail + "jobs 1 gone", run: `jobs 1 {"kind": "remind"}; later;` + mail + "fault",
			want: "STUCK: the job stays in jobs",
		},
		"one of many rows is missing": {
			clean: `options 1 {"name": "a"}; options 2 {"name": "b"}; options 3 {"name": "salt"}`,
			run:   `options 1 {"name": "a"}; options 2 {"name": "b"}`, want: "LOST: 2 rows in options, and not 3 (none has name salt)",
		},
		"a file makes the copy a conflict": {
			clean: "request 201; file /data/package;" + charge, run: "request 0; file /data/package; again 409",
			want: "LOST: 1 order, no call to stripe",
		},
		"a file, and the login is forgotten": {
			clean: "request 201; file /data/package;" + charge, run: "request 0; file /data/package; again 401", want: "note",
		},
		"accepted, and lost":      {clean: "request 202;" + charge, run: "request 202", want: "LOST: 1 order, no call to stripe"},
		"not accepted, and gone":  {clean: "request 202;" + due + charge, run: "request 0", want: "note"},
		"not accepted, half done": {clean: "request 202;" + due + charge, run: "request 0;" + due, want: "LOST: 1 order, no call to stripe"},

		"accepted at the second attempt": {clean: "request 200;" + charge, run: "request 500; again 200;" + charge},
		"done at both attempts": {
			clean: "request 200;" + charge, run: "request 0;" + charge + "again 200;" + charge, want: "DONE TWICE: 1 order, 2 calls",
		},
		"never accepted, all done": {clean: "request 200;" + charge + payment, run: "request 500;" + charge + payment + "again 500"},
		"accepted, lost, and then not found": {
			clean: "request 201;" + payment + "request 200", run: "request 201; request 404",
			want: "LOST: no row in lease_payments, and not 1",
		},
		"refused, nothing done": {clean: "request 200;" + charge, run: "request 402", want: "note"},
		"refused, but done": {
			clean: "request 200;" + charge, run: "request 402;" + charge, want: "LOST: the client is told 402, but 1 call arrived",
		},
		"a copy is refused as a repeat": {clean: "request 200;" + charge, run: "request 0;" + charge + "again 409"},
		"accepted, and not saved": {
			clean: `request 200; plans 1* {"plan": "pro"}|{"plan": "free"}`, run: "request 200",
			want: "LOST: plans.plan is free, and not pro",
		},

		"gives up at a rate limit": {
			clean: due + charge + paid, run: due + refusal + `step fail 429; orders 1 {"status": "skipped"}`,
			want: "LOST: no call arrived, and orders.status is skipped",
		},
		"gives up in an outage": {clean: due + charge + paid, run: due + refusal + "step outage;" + failure, want: "note"},
		"gives up in an outage, after the call": {
			clean: due + charge + paid, run: due + charge + "step outage;" + failure,
			want: "LOST: 1 call arrived, and orders.status is failed",
		},
		"a mail in flight at each of two faults": {clean: mail, run: mail + "fault; start;" + mail + "fault; start;" + mail, want: "note"},

		"no start":              {clean: charge, run: charge + "fault; start; crash; start; crash", want: "WON'T START: every later start fails with an error"},
		"no start, fault or no": {clean: charge + "exit; start; crash", run: charge + "fault; start; crash; start; crash"},
		"no exit":               {clean: charge + "exit", run: charge + "fault", want: "STUCK: the worker hangs and never exits"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			norm, run := normOf(t, c.idle, c.clean), historyOf(t, "2026-05-05", c.run)
			found := norm.Judge(run, historyOf(t, "2026-01-01", c.refused))
			if got := verdict(found); got != c.want {
				t.Errorf("got %q, want %q\n%+v", got, c.want, found)
			}
			for _, d := range found {
				d.Expectation.Expired = norm.Expires(d.Expectation.Group)
				if e := d.Expectation; d.Kind != Note && e.Group != "" && (e.holds(Records(run)) || !e.holds(Records(norm.Clean[1]))) {
					t.Errorf("%+v does not tell the run from a clean one", e)
				}
			}
		})
	}
}

func TestTwoJobs(t *testing.T) {
	t.Parallel()
	const second = `POST stripe.charge {"amount": 5300};`
	for name, c := range map[string]struct{ clean, run, want string }{
		"a charge each":        {charge, charge + second, ""},
		"one key for both":     {charge, charge + "REPLAY stripe.charge {}", "LOST: 2 orders, 1 call"},
		"only the first":       {charge, charge, "LOST: 2 orders, 1 call"},
		"only the last":        {charge, second, "LOST: 2 orders, 1 call"},
		"the first again":      {charge, charge + charge + second, "DONE TWICE: 2 orders, 3 calls"},
		"their sum":            {charge, `POST stripe.charge {"amount": 10200}`, "note"},
		"a batch":              {`POST bank.pay {"all": [4900]}`, `POST bank.pay {"all": [4900, 5300]}`, "note"},
		"one ping for both":    {`POST cdn.purge {}`, `POST cdn.purge {}`, "note"},
		"one row for both":     {payment, payment, "LOST: 2 orders, 1 row in lease_payments"},
		"one balance for both": {`wallets 1 {"balance": 4900}`, `wallets 1 {"balance": 4900}; wallets 1 {"balance": 10200}`, ""},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			got := verdict(normOf(t, "", c.clean).JudgeTwoJobs(historyOf(t, "2026-05-05", c.run), []string{"4900"},
				func() history.History { return history.History{} }))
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
	const lost = "LOST: after 2 orders, wallets.balance is %d, and not 10300"
	for name, c := range map[string]struct{ clean, together, inTurn, want string }{
		"both at once":       {balance(100, 5000), balance(100, 10300), balance(100, 5000, 10300), ""},
		"only the first":     {balance(100, 5000), balance(100, 5000), balance(100, 5000, 10300), fmt.Sprintf(lost, 5000)},
		"one over the other": {balance(100, 5000), balance(100, 5000, 5400), balance(100, 5000, 10300), fmt.Sprintf(lost, 5400)},
		"the last one stays": {balance(0, 4900), balance(0, 5300, 4900), balance(0, 4900, 5300), ""},
		"a bonus a day":      {balance(0, 50), balance(0, 50), balance(0, 50, 100), ""},
		"a total in memory":  {charge, then(10200), then(5300), "WRONG: the call for a second order has amount 10200, and not 5300"},
		"a stale amount":     {charge, then(4900), then(5300), "WRONG: the call for a second order has amount 4900, and not 5300"},
		"a total in a table": {charge, then(10200), then(10200), ""},
		"one price":          {charge, then(4900), then(4900), ""},
	} {
		got := verdict(normOf(t, "", c.clean).JudgeTwoJobs(historyOf(t, "2026-05-05", c.together), []string{"4900"},
			func() history.History { return historyOf(t, "2026-05-05", c.inTurn) }))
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
		invoice       = `invoices 1 {"number": 1};`
	)
	pays := func(customer string, amount int) string {
		return fmt.Sprintf(`POST bank.pay {"customer": %q, "amount": %d};`, customer, amount)
	}
	for name, c := range map[string]struct{ clean, other, run, want string }{
		"both sums":                  {first + both, second + both, second + both, ""},
		"a lost update":              {first + both, second + both, second + `wallets 7 {"balance": 5000}`, "WRONG: wallets.balance is 5000, and not 10300"},
		"either may win":             {ann, bob, bob, ""},
		"a webhook that must win":    {ann, "", bob, "WRONG: seats.holder is bob"},
		"ids drawn in another order": {pays("cus_1", 4900) + pays("cus_2", 5300), "", pays("cus_2", 4900) + pays("cus_1", 5300), ""},
		"each pays for the other": {
			pays("ann", 4900) + pays("bob", 5300), "", pays("bob", 4900) + pays("ann", 5300),
			"WRONG: the call to bank has customer bob, and not ann; WRONG: the call to bank has customer ann, and not bob",
		},
		"one number for two rows": {
			invoice + `invoices 2 {"number": 2}`, invoice + `invoices 2 {"number": 2}`, invoice + `invoices 2 {"number": 1}`,
			"WRONG: two rows have invoices.number 1",
		},
	} {
		found := normOf(t, "", c.clean).JudgeOrder(historyOf(t, "2026-05-05", c.run), historyOf(t, "2026-05-05", c.other))
		if got := verdict(found); got != c.want {
			t.Errorf("%s: got %q, want %q", name, got, c.want)
		}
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
		got := verdict(normOf(t, "", charge).JudgeTwins(historyOf(t, "2026-05-05", c.twins), historyOf(t, "2026-05-05", c.others)))
		if got != c.want {
			t.Errorf("%s: got %q, want %q", name, got, c.want)
		}
	}
}

func TestWhatIsSetAsideIsListed(t *testing.T) {
	t.Parallel()
	const alive = `workers 1 {"at": "DATE"};`
	norm := normOf(t, alive, alive+due+charge+`job_log 1 {"line": "a"};`+paid)
	want := []string{"what also changes without a job: workers", "values that differ in each run: orders.made", "logs: job_log"}
	if got := norm.SetAside(); !slices.Equal(got, want) {
		t.Errorf("set aside: %q, want %q", got, want)
	}
	if got, want := norm.Compared(), []string{"POST /charge at stripe", "orders"}; !slices.Equal(got, want) {
		t.Errorf("compared: %q, want %q", got, want)
	}
}

func TestFailedCleanRun(t *testing.T) {
	t.Parallel()
	for clean, want := range map[string]string{
		due + `orders 1 {"status": "FAILED"}`:    "sets orders.status to FAILED",
		`redis bull:mail:failed {"1": "17"}`:     "puts the job into bull:mail:failed",
		due + `orders 1 {"status": "cancelled"}`: "",
	} {
		if got := normOf(t, "", clean).Failed(); got != want {
			t.Errorf("%s: got %q, want %q", clean, got, want)
		}
	}
}

func TestACallThatComesAnyway(t *testing.T) {
	const job = `orders 1 {"state": "paid"};`
	for _, c := range []struct {
		name, one, two string
		compared       bool
	}{
		{"telemetry", `{"orders": "few", "memory": 24}`, `{"orders": "few", "memory": 24}`, false},
		{"a batch", `{"orders": [1]}`, `{"orders": [1, 2]}`, true},
		{"a batch that drops the second job", `{"orders": ["A7"]}`, `{"orders": ["A7"]}`, true},
	} {
		run := func(script string) history.History { return historyOf(t, "2026-05-05", script) }
		clean := run(job + "POST partner.sync " + c.one)
		norm := Learn(Experiments{
			Start: run(`POST partner.sync {"orders": "none", "memory": 24}`), Clean: [2]history.History{clean, clean},
			Two: run(job + "POST partner.sync " + c.two), Marks: []string{"A7"},
		})
		if compared := slices.Contains(norm.Compared(), "POST /sync at partner"); compared != c.compared {
			t.Errorf("%s: compared is %t, want %t", c.name, compared, c.compared)
		}
	}
}

func TestAPollWithoutAReplyIsNoHeartbeat(t *testing.T) {
	poll := &history.Operation{Kind: history.Query, Blocking: true, Command: history.Command{Verb: "brpop"}}
	if beats := Heartbeats(history.History{Operations: []*history.Operation{poll}}); len(beats) > 0 {
		t.Errorf("%v would get no fault when it takes a job", beats)
	}
}
