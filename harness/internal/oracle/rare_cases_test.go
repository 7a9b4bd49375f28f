package oracle

import (
	"fmt"
	"strings"
	"testing"

	"lostreply/harness/history"
	"lostreply/harness/internal/oracle/classify"
	"lostreply/harness/internal/oracle/compare"
)

// Each row in this file names a program that needs a condition which decides no recorded verdict.

// rareCase is a program's fault-free runs, and a run to judge: see historyOf.
type rareCase struct {
	trial
	kind RunKind
	// edit is applied to each operation of the samples and the run, for what a script can't express.
	edit      func(*history.Operation)
	run, want string
}

func (c rareCase) prepare(t *testing.T) (*Model, JudgedRun) {
	t.Helper()
	b, run := c.learn(t), JudgedRun{History: historyOf(t, "2026-05-05", c.run), RunKind: c.kind}
	if c.kind == Interleaving {
		run.Orders = []CalibrationRun{{}}
	}
	if c.edit == nil {
		return b, run
	}
	for _, h := range []history.History{b.Baseline, b.Later, b.Renumbered, b.Two, b.Refusal, run.History} {
		for _, op := range h.Operations {
			c.edit(op)
		}
	}
	return Learn(CalibrationData{Noun: b.Noun, Samples: b.Samples}).With(b.calibrate), run
}

func checkRareCases(t *testing.T, describe func(*Model, JudgedRun) string, cases map[string]rareCase) {
	t.Helper()
	for name, c := range cases {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			if got := describe(c.prepare(t)); got != c.want {
				t.Errorf("got %q, want %q", got, c.want)
			}
		})
	}
}

func verdictOfRun(b *Model, run JudgedRun) string { return verdict(b.Judge(run)) }

func declineCard(op *history.Operation) {
	if op.Call != nil {
		op.Call.Declined = !op.Call.Accepted
	}
}

// serveNextOperation makes the operation that follows a request a part of its handler.
func serveNextOperation(op *history.Operation) {
	if op.Kind == history.PeerCall {
		op.To = "worker"
		op.Reply.Sequence += 2
	}
}

func TestRareCalls(t *testing.T) {
	t.Parallel()
	const ann = `POST stripe.charge {"customer": "ann", "amount": 4900};`
	const letter = `POST smtp.send {"text": "Dear Ann, thank you very much for your order from our shop. It is `
	checkRareCases(t, verdictOfRun, map[string]rareCase{
		"a webhook sender includes the number of the attempt": {
			trial: trial{baseline: `POST hooks.post {"event": "paid", "attempt": 1}`},
			run:   `POST hooks.post {"event": "paid", "attempt": 2}`,
			want:  "hooks.post.attempt?",
		},
		"a shipper fails over to another carrier with the same key": {
			trial: trial{baseline: `POST dhl.ship {"key": "parcel"}`},
			run:   `POST ups.ship {"key": "parcel"}`,
			want:  "ups.ship:instead-of-dhl.ship?",
		},
		"a newsletter tool repeats a PATCH, which may be idempotent after any fault": {
			trial: trial{baseline: `PATCH mailer.send {"list": "news"}`},
			run:   `PATCH mailer.send {"list": "news"}; fault; start; PATCH mailer.send {"list": "news"}`,
			want:  "mailer.send?",
		},
		"a batch charges one customer twice, and skips another with the same price": {
			trial: trial{baseline: ann + strings.Replace(ann, "ann", "bob", 1)},
			edit:  func(op *history.Operation) { op.Call.Sum = history.Money{Amount: 4900, Currency: "EUR"} },
			run:   ann + ann,
			want:  "DONE TWICE: one call to stripe (POST /charge) is made twice, and another never",
		},
		"a long email differs only in its last word": {
			trial: trial{baseline: letter + `paid"}`},
			run:   letter + `due"}`,
			want:  "WRONG: the call to smtp has text … shop. It is due instead of … shop. It is paid",
		},
		"a client's login probe always gets 401, and the shop charges only the first order": {
			trial: trial{baseline: "request 401 GET /me;" + charge},
			kind:  TwoJobs,
			run:   "request 401 GET /me;" + charge + "rival 401 GET /me",
			want:  "LOST: 2 orders, 1 call",
		},
	})
}

func TestRareRecords(t *testing.T) {
	t.Parallel()
	const (
		invoices = `invoices 1 {"number": 1, "to": "ann", "city": "Rome"}; invoices 2 {"number": 2, "to": "bob"}`
		team     = `teams 7* {"plan": "pro", "seats": 5}|{"plan": "free", "seats": 1};`
		prorated = `wallets 7* {"balance": 1DAY0}|{"balance": 1000}`
		upgraded = `users 7* {"plan": "pro"}|{"plan": "free"};`
		debit    = `wallets 7* {"cents": 100}|{"cents": 5000};`
		account  = `deposits 1 {}; accounts 1 {"name": "shop", "currency": "eur", "shard": 3};`
	)
	checkRareCases(t, verdictOfRun, map[string]rareCase{
		"an upgrade's error handler deletes the existing user": {
			trial: trial{baseline: upgraded, roles: compare.Roles{"users": compare.Result}},
			run:   upgraded + "users 7 gone",
			want:  "LOST: 1 row in users is removed",
		},
		"a prorated debit is retried on a later day": {
			trial: trial{baseline: prorated, other: `wallets 7* {"balance": 150}|{"balance": 1000}`},
			run:   prorated,
		},
		"a prorated debit matches no fault-free run of its day": {
			trial: trial{baseline: prorated, other: prorated},
			run:   prorated,
			want:  "wallets.balance?",
		},
		"a transfer debits one wallet, and opens the receiver's twice": {
			trial: trial{baseline: debit + `wallets 8 {"cents": 4900}`, job: "4900"},
			run:   debit + `wallets 8 {"cents": 4900}; wallets 9 {"cents": 4900}`,
			want:  "DONE TWICE: 2 rows in wallets instead of 1",
		},
		"concurrent deposits open accounts that are not identical": {
			trial: trial{baseline: account, two: account, other: account},
			kind:  Race,
			run:   account + `accounts 2 {"name": "shop", "currency": "eur", "shard": 4}`,
			want:  "accounts?",
		},
		"a race skips an invoice number, but uses none twice": {
			trial: trial{baseline: invoices, two: invoices, other: invoices},
			kind:  Race,
			run:   `invoices 1 {"number": 2, "to": "ann", "city": "Rome"}; invoices 2 {"number": 3, "to": "bob"}`,
			want:  "invoices.number?",
		},
		"a task leaves its queue entry behind because of a concurrent request": {
			trial: trial{baseline: due + mail + "orders 1 gone"},
			kind:  Interleaving,
			run:   due + mail,
			want:  "WRONG: the job stays in orders",
		},
		"a renewal is paid at the second attempt, but the account stays suspended": {
			trial: trial{baseline: upgraded, other: upgraded, roles: compare.Roles{"users.plan": compare.Result}},
			kind:  Recovered,
			run:   upgraded + `users 7 {"plan": "suspended"}`,
			want:  "LOST: the renewal is paid in the end, but users.plan stays suspended",
		},
		"a late renewal grants neither the plan nor its seats, which is one bug": {
			trial: trial{baseline: team, other: team, roles: compare.Roles{"teams.seats": compare.Result}},
			kind:  Recovered,
			run:   team + `teams 7 {"plan": "free", "seats": 1}`,
			want:  "LOST: the renewal is paid in the end, but teams.plan stays free",
		},
		"a declared ledger is debited twice": {
			trial: trial{baseline: entries("7 debit -50"), roles: compare.Roles{"ledger.cents": compare.Sum}},
			run:   entries("7 debit -50", "7 debit -50"),
			want:  "DONE TWICE: ledger.cents adds up to -100 instead of -50, for account 7, kind debit",
		},
		"a retry saves the id of a customer that it has not created": {
			trial: trial{
				baseline: `customers 7SEQ {}; carts 5 {"customer": 7SEQ}`,
				roles:    compare.Roles{"carts.customer": compare.Result},
			},
			run:  `customers 72 {}; carts 5 {"customer": 71}`,
			want: "WRONG: carts.customer does not match the id in customers",
		},
	})
}

func TestRareStops(t *testing.T) {
	t.Parallel()
	const (
		task          = `jobs 1 {"kind": "bill"};`
		invoice       = `invoices 7* {"is": "settled"}|{"is": "open"};`
		sent, bounced = `letters 1* {"is": "sent"}|{"is": "new"};`, `letters 2* {"is": "bounced"}|{"is": "new"};`
	)
	checkRareCases(t, verdictOfRun, map[string]rareCase{
		"a worker leaves the order due, with an error message for an operator": {
			trial: trial{baseline: due + charge + paid},
			run:   due + `fault; orders 1 {"error": "connection reset"}`,
			want:  "orders.error:parked?",
		},
		"a worker drops its job, and only updates a health indicator": {
			trial: trial{baseline: task + charge + "jobs 1 gone"},
			run:   task + `fault; health 7* {"is": "degraded"}|{"is": "fine"}; jobs 1 gone`,
			want:  "LOST: 1 order, no call to stripe (POST /charge)",
		},
		"a batch gives a letter the failure state that another letter always has": {
			trial: trial{baseline: mail + sent + bounced},
			run:   strings.Replace(sent, "sent", "bounced", 1) + bounced,
			want:  "letters.is:bounced?",
		},
		"a worker gives up, and marks both the order and its invoice": {
			trial: trial{baseline: due + charge + paid + invoice, refused: due + failure},
			run:   due + claim + failure + strings.Replace(invoice, "settled", "void", 1),
			want:  "LOST: no call arrived at stripe (POST /charge), and orders.status is failed",
		},
		"a cron job hangs before its charge": {
			trial: trial{baseline: charge + "exit"},
			want:  "LOST: 1 order, no call to stripe (POST /charge); STUCK: the worker hangs and never exits",
		},
		"a worker crashes at every start, so it never charges": {
			trial: trial{baseline: due + charge + paid},
			run:   due + "fault; start; crash; start; crash",
			want:  "WON'T START: every later start fails with an error",
		},
		"a worker without a client charges, and leaves the order due": {
			trial: trial{baseline: due + charge + paid, charging: "stripe.charge"},
			run:   due + charge + "fault",
			want:  "STUCK: orders.status stays due",
		},
		"a daily job charges a donation, and does not move its due date": {
			trial: trial{
				baseline: `orders 1 {"due": "DATE 01:00:00"};` + charge + `orders 1 {"due": "DATE 22:00:00"}`,
				charging: "stripe.charge",
			},
			run:  `orders 1 {"due": "DATE 01:00:00"};` + charge + "fault",
			want: "STUCK: orders.due stays set",
		},
		"a shop responds with 200, charges, and leaves the order due": {
			trial: trial{baseline: due + "request 200;" + charge + paid, charging: "stripe.charge"},
			run:   due + "request 200;" + charge + "fault",
			want:  "LOST: the card is charged, but orders.status stays due",
		},
	})
}

func TestRareDeclines(t *testing.T) {
	t.Parallel()
	const audit = `audit 1 {"event": "checkout"};`
	const markedPaid = "LOST: nothing is paid, but orders.status is paid"
	shop := func(baseline string) trial {
		return trial{baseline: baseline, refused: due + failure, charging: "stripe.charge"}
	}
	checkRareCases(t, verdictOfRun, map[string]rareCase{
		"a shop skips the receipt, but marks the order as paid": {
			trial: shop(due + charge + paid + mail),
			kind:  Decline, edit: declineCard,
			run:  due + refusal + paid,
			want: markedPaid,
		},
		"a shop logs the decline, but marks the order as paid": {
			trial: shop(due + charge + paid),
			kind:  Decline, edit: declineCard,
			run:  due + refusal + paid + `errors 1 {"text": "declined"}`,
			want: markedPaid,
		},
		"a shop closes every order, and books only real payments": {
			trial: shop(due + charge + `orders 1 {"status": "closed"};` + payment),
			kind:  Decline, edit: declineCard,
			run:  due + refusal + `orders 1 {"status": "closed"}`,
			want: "orders.status:unpaid?",
		},
		"a shop ignores a decline at a call that is not known to charge": {
			trial: trial{baseline: due + charge + paid},
			kind:  Decline, edit: declineCard,
			run:  due + refusal + paid,
			want: "orders.status:unpaid?",
		},
		"a shop ignores the decline, and also writes an audit log": {
			trial: shop(due + charge + audit + paid),
			kind:  Decline, edit: declineCard,
			run:  due + refusal + audit + paid,
			want: markedPaid + "; LOST: nothing is paid, but there is a row in audit",
		},
	})
}

func TestRareResponses(t *testing.T) {
	t.Parallel()
	const (
		redirect, form = "request 303 POST /book;" + payment, "request 200 POST /book;" + payment
		frozen         = `baskets 7* {"is": "frozen"}|{"is": "open"};`
		reopened       = "request 402 POST /pay;" + frozen + `baskets 7 {"is": "open"}; attempts 1 {"by": "card"}`
	)
	booking := trial{baseline: redirect, two: redirect, other: redirect}
	checkRareCases(t, verdictOfRun, map[string]rareCase{
		"a form shows a page instead of redirecting, in a race": {
			trial: booking, kind: Race, run: form, want: "/book:200?",
		},
		"a form shows a page instead of redirecting, during a task": {
			trial: booking, kind: Interleaving, run: form, want: "/book:200?",
		},
		"a booking succeeds although a concurrent task has closed the sale": {
			trial: trial{baseline: "request 409 POST /book"},
			kind:  Interleaving,
			run:   "request 200 POST /book",
			want:  "WRONG: both succeed; run serially, POST /book gets 409",
		},
		"a checkout handles an error like a decline, and reopens the basket": {
			trial: trial{
				baseline: "request 200 POST /pay;" + frozen + charge + `baskets 7 {"is": "sold"}`,
				refused:  reopened,
			},
			run: reopened,
		},
	})
}

// A difference in a rated column is a finding, and in any other a question.
func TestRareRatings(t *testing.T) {
	t.Parallel()
	const (
		order  = `carts 7* {"status": "paid"}|{"status": "open"};`
		cache  = `rates 1 {"currency": "eur"};`
		viewed = `users 7* {"tour": "seen"}|{"tour": "new"};`
		page   = "request 200 GET /shop;"
	)
	rated := func(b *Model, _ JudgedRun) string {
		var names []string
		for _, key := range keysOf(b.ratings) {
			if name, isStored := strings.CutPrefix(key, "main."); isStored && !strings.HasSuffix(key, classify.Copy) {
				names = append(names, strings.TrimSpace(name))
			}
		}
		return strings.Join(names, ", ")
	}
	checkRareCases(t, rated, map[string]rareCase{
		"a checkout clears a flag for a banner": {
			trial: trial{baseline: charge + order + `users 7* {"is_new": false}|{"is_new": true}`},
			want:  "carts status",
		},
		"a checkout records the funnel stage, even after a decline": {
			trial: trial{baseline: viewed + charge + order, refused: viewed},
			want:  "carts status",
		},
		"a worker notes its name when it finishes": {
			trial: trial{baseline: due + `orders 1 {"status": "sent", "by": "cron"}`},
			want:  "orders, orders status",
		},
		"a worker fills in two empty states": {
			trial: trial{baseline: `jobs 1 {}; jobs 1 {"payment": "done", "delivery": "sent"}; jobs 1 {"n": 1}`},
			want:  "jobs, jobs delivery, jobs payment",
		},
		"a worker fills in the outcome, and counts its attempts": {
			trial: trial{baseline: `jobs 1 {"n": 0}; jobs 1 {"outcome": "sent"}; jobs 1 {"n": 1}`},
			want:  "jobs, jobs outcome",
		},
		"a worker has timestamps instead of a state": {
			trial: trial{baseline: `jobs 1 {}; jobs 1 {"locked_at": "DATE"}; jobs 1 {"sent_at": "DATE"}`},
			want:  "jobs, jobs sent_at",
		},
		"a checkout counts the sale before it sets the paid flag": {
			trial: trial{baseline: charge + payment + `shops 7* {"n": 1}|{"n": 0}; carts 7* {"paid": true}|{}`},
			want:  "carts paid, lease_payments, lease_payments cents",
		},
		"a shop filters on the status of carts, and another table has a status too": {
			trial: trial{baseline: order + `banners 7* {"status": "shown"}|{}; visits 1 {}`},
			edit: func(op *history.Operation) {
				if op.Object == "visits" {
					op.Request.Text = "insert into visits select id from carts where status = 'paid'"
				}
			},
			want: "carts status",
		},
		"a page view ends a tour, and the job sends its email later": {
			trial: trial{baseline: page + viewed + mail + order},
			edit:  serveNextOperation,
			want:  "carts status",
		},
	})
	visit := page + cache + mail
	checkRareCases(t, verdictOfRun, map[string]rareCase{
		"concurrent page views both fill a table of exchange rates": {
			trial: trial{baseline: visit, two: visit, other: visit},
			kind:  Race, edit: serveNextOperation,
			run:  visit + `rates 2 {"currency": "eur"}`,
			want: "rates?",
		},
	})
}

// A check that is too strict would fail for the fixed program.
func TestRareScenarioChecks(t *testing.T) {
	t.Parallel()
	const put, search = `PUT crm.user {"plan": "pro"}`, `POST shop.search {}`
	const post = `posts 1 {"text": "hi"}; later; posts 1 gone`
	checks := func(b *Model, run JudgedRun) string {
		var all []string
		for _, e := range b.Expectations(run, Anomaly{}) {
			relation := "="
			if e.OrMore {
				relation = ">="
			}
			all = append(all, fmt.Sprintf("%s %s %d", e.Group, relation, e.Count))
		}
		return strings.Join(all, ", ")
	}
	checkRareCases(t, checks, map[string]rareCase{
		"a sync may repeat its PUT":    {trial: trial{baseline: put}, run: put, want: "crm.user >= 1"},
		"a shop may repeat its search": {trial: trial{baseline: search}, run: search, want: "shop.search >= 1"},
		"a feed purges its old posts":  {trial: trial{baseline: post}, run: post, want: "main.posts = 1"},
		"a ledger may reverse and repeat an entry": {
			trial: trial{baseline: charge + payment, roles: compare.Roles{"lease_payments.cents": compare.Sum}},
			run:   charge + payment,
			want:  "stripe.charge = 1",
		},
	})
}

func TestRareSerialOrders(t *testing.T) {
	t.Parallel()
	const booked = "request 200 POST /book;"
	outcomes := func(b *Model, run JudgedRun) string {
		var all []string
		for _, each := range b.Judge(run).Serial {
			all = append(all, each.Text()+strings.Join(each.Outcomes, " "))
		}
		return strings.Join(all, "; ")
	}
	checkRareCases(t, outcomes, map[string]rareCase{
		"a booking loses both its tickets, and repeats a harmless PUT": {
			trial: trial{baseline: booked + `tickets 1 {"seat": "a"}; tickets 2 {"seat": "b"}; PUT crm.user {}`},
			kind:  Interleaving,
			run:   booked + `PUT crm.user {}; PUT crm.user {}`,
			want:  "2 rows in tickets; " + history.Refused,
		},
		"a task charges a stale amount while a request is rejected": {
			trial: trial{baseline: "request 409 POST /cancel;" + charge},
			kind:  Interleaving,
			run:   `request 409 POST /cancel; POST stripe.charge {"amount": 5300}`,
			want:  "stripe.charge.amount is 4900",
		},
	})
}

func TestRarePayments(t *testing.T) {
	t.Parallel()
	paymentOf := func(b *Model, _ JudgedRun) string { return b.payment }
	checkRareCases(t, paymentOf, map[string]rareCase{
		"a signup creates a subscription, which the service then bills": {
			trial: trial{baseline: `POST stripe.subscription {}; POST stripe.bill {}`},
			edit:  func(op *history.Operation) { op.Call.ByService = op.Has("stripe.bill") },
			want:  "stripe.bill",
		},
	})
}

// After a "yes" to a question about the client, the user must not be asked again about the same difference.
func TestRareImpliedAnswers(t *testing.T) {
	t.Parallel()
	implied := func(b *Model, run JudgedRun) string {
		run.Request = 2
		var names []string
		for _, each := range b.Judge(run).Questions() {
			names = append(names, keysOf(each.Implies[0])...)
		}
		return strings.Join(names, ", ")
	}
	const draft, publish = "request 200 POST /drafts;" + mail, `request 200 POST /publish; feed 1 {};`
	checkRareCases(t, implied, map[string]rareCase{
		"an editor's second request only adds to a feed": {
			trial: trial{baseline: draft + publish}, kind: ClientStops, run: draft, want: "feed: fewer",
		},
		"an editor's second request also charges, so the answer says nothing about the feed": {
			trial: trial{baseline: draft + publish + charge}, kind: ClientStops, run: draft,
		},
	})
}
