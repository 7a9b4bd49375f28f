package oracle

import (
	"strings"
	"testing"

	"lostreply/harness/history"
	"lostreply/harness/internal/oracle/compare"
)

// No recorded verdict depends on the cases of package compare that this file tests. Each row names the program that
// needs one, so that a reader can decide whether the case is still worth its code.

func TestRareBackgroundWork(t *testing.T) {
	t.Parallel()
	const (
		sweep   = `tokens a1* gone|{"kind": "session"};`
		refresh = `tokens a1* {"seen": "DATE"}|{"kind": "invite"};`
		redeem  = `tokens b2* gone|{"kind": "invite"};`
		beat    = `events 1DAY {"kind": "alive"};`
		beats   = `beats 1 {"n": 1}; beats 2 {"n": 2};`
		started = `stats 1* {"n": 1}|{"n": 0};`
		topUp   = fee + `wallets 7 {"balance": 5888};`
		sample  = `samples 1 {"ms": 3};`
	)
	for name, c := range map[string]struct {
		trial
		run, want string
	}{
		"a sweeper deletes sessions, and a redeemed invitation stays": {
			trial{idle: sweep, baseline: sweep + charge + redeem}, sweep + charge, "tokens?",
		},
		"a sweeper deletes one more session": {
			trial{idle: sweep, baseline: sweep + charge}, sweep + charge + `tokens c3* gone|{"kind": "session"}`, "",
		},
		"a timer only updates invitations, and a redeemed one stays": {
			trial{idle: refresh, baseline: refresh + charge + redeem}, refresh + charge, "tokens?",
		},
		"a worker records a failure among its heartbeats": {
			trial{idle: beat, baseline: beat + charge}, beat + charge + `events 2 {"kind": "dropped"}`, "events?",
		},
		"a worker adds an error to a heartbeat": {
			trial{idle: beat, baseline: beat + charge},
			beat + charge + `events 2 {"kind": "alive", "error": "dropped"}`, "events?",
		},
		"a worker numbers its heartbeats": {
			trial{idle: beats, baseline: beats + charge}, beats + charge + `beats 3 {"n": 3}`, "",
		},
		"a worker records a failure among its start and stop events": {
			trial{idle: beat + `events 2 {"kind": "stop"}`, baseline: beat + `events 2 {"kind": "stop"};` + charge},
			beat + charge + `events 2 {"kind": "dropped"}`, "events?",
		},
		"a recurring task starts in another state": {
			trial{idle: `tasks 1* {"state": "busy"}|{"state": "new"}`, baseline: charge},
			charge + `tasks 1* {"state": "busy"}|{"state": "idle"}`, "",
		},
		"an ignored counter counts both starts and jobs": {
			trial{
				idle: started, baseline: started + charge + `stats 1 {"n": 2}`,
				two:   started + `stats 1 {"n": 2}; stats 1 {"n": 3}`,
				roles: compare.Roles{"stats.n": compare.Ignore},
			},
			started + charge, "",
		},
		"a declared balance pays one more hourly fee": {
			trial{idle: fee, baseline: topUp, roles: compare.Roles{"wallets.balance": compare.Result}},
			topUp + `wallets 7 {"balance": 5876}`, "",
		},
		"a monitor measures a higher latency while a job runs": {
			trial{idle: sample, baseline: charge + `samples 1 {"ms": 8}`}, charge + sample, "",
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			if got := fates(c.learn(t).Judge(JudgedRun{History: historyOf(t, "2026-05-05", c.run)})); got != c.want {
				t.Errorf("got %q, want %q", got, c.want)
			}
		})
	}
}

func TestRareGeneratedValues(t *testing.T) {
	t.Parallel()
	note := func(text string) string { return `notes 1 {"text": "` + text + `"};` }
	update := func(from, to string) string { return `plans 7* {"value": "` + to + `"}|{"value": "` + from + `"};` }
	codes := func(a, b string) string { return `codes 1 {"code": "` + a + `"}; codes 2 {"code": "` + b + `"};` }
	claims := func(a, b string) string {
		return `tasks 1* {"worker": "` + a + `"}|{}; tasks 2* {"worker": "` + b + `"}|{};`
	}
	for name, c := range map[string]struct {
		baseline, later, run string
		passes               bool
	}{
		"a link loses its code of letters": {
			note("open /join/abc"), note("open /join/xyz"), note("open /join/"), false,
		},
		"a link has undefined for its id": {
			note("/orders/a17"), note("/orders/b23"), note("/orders/undefined"), false,
		},
		"a random code has no digit": {note("code a1c"), note("code x2z"), note("code abc"), true},
		"only some random names have a digit": {
			note("hello otter7"), note("hello fox"), note("hello badgers"), true,
		},
		"a text has a remark only on some days": {
			note("ships soon (holiday)"), note("ships soon"), note("ships soon"), true,
		},
		"one of two texts has no id": {
			note("order a1") + `notes 2 {"text": "due 2026-01-01"}`,
			note("order b2") + `notes 2 {"text": "due 2027-02-03"}`,
			note("order c3") + `notes 2 {"text": "due 2026-05-05"}`, true,
		},
		"a trace id is sampled": {note("a17"), note(""), note("b23"), true},
		"a generator gives two vouchers the same code": {
			codes("a1", "b2"), codes("c3", "d4"), codes("e5", "e5"), false,
		},
		"one worker happens to claim both tasks": {claims("w1", "w2"), claims("w3", "w4"), claims("w5", "w5"), true},
		"a retry takes another seat": {
			`seats 1* {"is": "sold"}|{"is": "free"}`, `seats 1* {"is": "sold"}|{"is": "free"}`,
			`seats 2* {"is": "sold"}|{"is": "free"}`, false,
		},
		"SQL adds a month to January 31": {
			update("2030-03-10", "2030-04-10"), update("2031-04-12", "2031-05-12"),
			update("2030-01-31", "2030-02-28"), true,
		},
		"a trial is extended by a week instead of a month": {
			update("2030-03-10", "2030-04-10"), update("2031-04-12", "2031-05-12"),
			update("2030-03-10", "2030-03-17"), false,
		},
		"a scheduler picks a random date": {
			update("2030-03-10", "2030-04-17"), update("2030-03-10", "2030-06-02"),
			update("2030-03-10", "2030-05-05"), true,
		},
		"an email has a longer name before its code": {
			`codes 1 {"code": "a1"};` + note("hello ann a1"), `codes 1 {"code": "b2"};` + note("hello bob b2"),
			`codes 1 {"code": "c3"};` + note("hello mary/jo c3"), true,
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			model := Learn(CalibrationData{Samples: compare.Samples{
				Baseline:   historyOf(t, "2026-01-01", c.baseline),
				Later:      historyOf(t, "2027-02-03", c.later),
				Renumbered: historyOf(t, "2026-01-01", c.later),
			}})
			if j := model.Judge(JudgedRun{History: historyOf(t, "2026-05-05", c.run)}); j.Passes != c.passes {
				t.Errorf("passes: %t, with %q", j.Passes, fates(j))
			}
		})
	}
}

func TestRareResponseComparisons(t *testing.T) {
	t.Parallel()
	const (
		pay    = "request 200 POST /pay;" + charge
		seat   = `bookings 1 {"seat": "12A"};`
		booked = `request 200 POST /book => {"seat": "12A", "ok": true};` + seat
		other  = `request 200 POST /book => {"seat": "12B", "ok": true};` + seat
	)
	for name, c := range map[string]struct {
		trial
		run, want string
	}{
		"the order page is gone after the payment": {
			trial{baseline: pay + "request 200 GET /order"}, pay + "request 404 GET /order", "LOST /order.(status)",
		},
		"only the second of two buyers can see their order": {
			trial{baseline: pay + "request 200 GET /order; rival 200 GET /order"},
			pay + "request 404 GET /order; rival 200 GET /order", "LOST /order.(status)",
		},
		"a client skips an optional request that is always rejected": {
			trial{baseline: "request 404 POST /coupon;" + pay}, pay, "",
		},
		"a client submits the same form again instead of the next": {
			trial{baseline: pay + "request 200 POST /review"}, pay + "request 409 POST /pay", "",
		},
		"a client cancels only after a fault": {trial{baseline: pay}, pay + "request 200 POST /cancel", "/cancel?"},
		"a client logs in again, which is harmless": {
			trial{baseline: pay, roles: compare.Roles{"/login": compare.Ignore}},
			pay + "request 200 POST /login", "[answered]",
		},
		"a response may vary, but names a seat that is not booked": {
			trial{baseline: booked, roles: compare.Roles{"/book:response": compare.Ignore}}, other, "WRONG /book.seat",
		},
		"a retry omits the seat, and the booking has lost it": {
			trial{baseline: booked}, `request 200 POST /book => {"ok": true}; bookings 1 {}`,
			"/book:response?, bookings.seat?",
		},
		"a buyer may miss the payment page, but is shown the wrong seat": {
			trial{
				baseline: booked + `POST stripe.buy {}`,
				roles:    compare.Roles{"stripe.buy:unreached": compare.Ignore},
			},
			other, "WRONG /book.seat, [answered]",
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			model, run := c.learn(t), JudgedRun{History: historyOf(t, "2026-05-05", c.run)}
			j := model.compare(run, model.FinalStateOf(run.History), model.BaselineState, noObstacle)
			if got := fates(j); got != c.want {
				t.Errorf("got %q, want %q", got, c.want)
			}
		})
	}
}

func TestRareLimitsOfRules(t *testing.T) {
	t.Parallel()
	const (
		queued, dequeued = `jobs 1 {"kind": "pay"};`, "jobs 1 gone;"
		low, high        = `PUT crm.limit {"is": "low"};`, `PUT crm.limit {"is": "high"};`
		purge            = `POST cdn.purge {};`
		subscribe        = `users 1 {"plan": "pro", "access": "full"};`
		prorated         = `POST stripe.charge {"amount": 4000}`
	)
	for name, c := range map[string]struct {
		trial
		kind      RunKind
		run, want string
	}{
		"a worker books a payment at each attempt while the error is cached": {
			trial{baseline: due + payment + charge + paid}, StoredError,
			due + payment + charge + `lease_payments 2 {"order_id": 1, "cents": 4900}`,
			"DONE TWICE lease_payments, [blocked]",
		},
		"a worker logs each attempt while the error is cached": {
			trial{baseline: due + charge + paid}, StoredError, due + charge + `errors 1 {"status": 500}`, "[blocked]",
		},
		"a worker drops its job while the error is cached": {
			trial{baseline: queued + charge + payment + dequeued}, StoredError, queued + charge + dequeued,
			"LOST lease_payments",
		},
		"a worker keeps its job queued while the error is cached": {
			trial{baseline: queued + charge + payment + dequeued}, StoredError, queued + charge, "[blocked]",
		},
		"a sync sends a wrong value before the right one": {
			trial{baseline: high}, OneJob, low + high, "crm.limit:extra?",
		},
		"a sync repeats its PUT, and loses a PATCH of the same URL": {
			trial{baseline: `PATCH crm.limit {"owner": "ann"};` + high}, OneJob, high + high,
			"LOST crm.limit, [idempotent-method]",
		},
		"a worker parks an order, and also blocks its customer": {
			trial{baseline: due + charge + paid, roles: compare.Roles{"orders.status:review": compare.Ignore}}, OneJob,
			due + `fault; orders 1 {"status": "review"}; users 1* {"is": "blocked"}|{"is": "active"}`,
			"[parked], users.is?",
		},
		"a call may serve two jobs, but the second reuses the first one's key": {
			trial{baseline: purge, roles: compare.Roles{"cdn.purge:batch": compare.Ignore}}, TwoJobs,
			purge + "REPLAY cdn.purge {}", "LOST cdn.purge",
		},
		"an ignored table has a declared column, and lacks the second job's row": {
			trial{
				baseline: payment,
				roles:    compare.Roles{"lease_payments": compare.Ignore, "lease_payments.cents": compare.Result},
			},
			TwoJobs, payment, "LOST lease_payments",
		},
		"a worker prorates its charge, and retries on the next day": {
			trial{baseline: `POST stripe.charge {"amount": 4DAY00}`, other: prorated}, OneJob,
			strings.Repeat("later;", 12) + prorated, "",
		},
		"a mailer sends each email twice, and none for the second job": {
			trial{baseline: mail + mail}, TwoJobs, mail + mail, "smtp.send:batch?",
		},
		"a shop asks Stripe for the plan, so one answer covers all its stale columns": {
			trial{baseline: subscribe, roles: compare.Roles{"users.plan:ended": compare.Ignore}}, Ended,
			subscribe, "[answered]",
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			j := c.learn(t).Judge(JudgedRun{History: historyOf(t, "2026-05-05", c.run), RunKind: c.kind})
			if got := fates(j); got != c.want {
				t.Errorf("got %q, want %q", got, c.want)
			}
		})
	}
}

// A consumer sends an email, and is killed when its client library prefetches the next message.
func TestAPrefetchLeavesACallInFlight(t *testing.T) {
	t.Parallel()
	run := historyOf(t, "2026-05-05", mail+"queue jobs {}; fault; start;"+mail+"queue jobs gone")
	run.Operations[1].Handling = history.Receives
	if got := fates(trial{baseline: mail}.learn(t).Judge(JudgedRun{History: run})); got != "[in-flight]" {
		t.Errorf("got %q", got)
	}
}

func TestRareDeclineComparisons(t *testing.T) {
	t.Parallel()
	const (
		ship     = `POST depot.ship {"item": "book"};`
		transfer = `POST stripe.transfer {"to": "seller"};`
		summed   = `carts 1 {"step": 1, "total": 0, "receipt": "none"};carts 1 {"total": 4900};`
		locked   = `users 1* {"lock": 1SEQDAY, "plan": "free"}|{"lock": 0, "plan": "free"};`
	)
	for name, c := range map[string]struct{ baseline, run, want string }{
		"a shop ships before it charges": {
			due + ship + charge + paid, due + ship + refusal + failure, "depot.ship:unpaid?",
		},
		"a marketplace pays the seller anyway": {
			due + charge + transfer + paid, due + refusal + transfer + failure, "stripe.transfer:unpaid?",
		},
		"a shop falls back to another provider": {
			due + charge + paid, due + refusal + `POST adyen.pay {"amount": 4900};` + paid, "",
		},
		"a shop with numeric states computes a total, and takes a decline for a payment": {
			summed + charge + `carts 1 {"step": 3, "receipt": "sent"}`, summed + refusal + `carts 1 {"step": 3}`,
			"carts.step:unpaid?",
		},
		"a shop sets a random lock token at each attempt": {
			locked + charge + `users 1 {"plan": "pro"}`, locked + refusal, "",
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			model := trial{baseline: c.baseline, charging: "stripe.charge adyen.pay"}.learn(t)
			run := historyOf(t, "2026-05-05", c.run)
			run.Calls("stripe.charge")[0].Call.Declined = true
			if got := fates(model.Judge(JudgedRun{History: run, RunKind: Decline})); got != c.want {
				t.Errorf("got %q, want %q", got, c.want)
			}
		})
	}
}

func TestWhichCallTakesTheMoney(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct{ baseline, want string }{
		"a hotel authorizes, and captures later":          {`POST stripe.hold {};` + charge, "stripe.charge"},
		"a shop captures what its payment page has held":  {`POST stripe.buy {};` + charge, "stripe.charge"},
		"a shop's payment page takes the money by itself": {`POST stripe.buy {}`, "stripe.buy"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			model := compare.Learn(compare.Samples{
				Baseline: historyOf(t, "2026-01-01", c.baseline),
				Known: compare.Knowledge{
					Charging:  []string{"stripe.hold", "stripe.buy", "stripe.charge"},
					Reserving: []string{"stripe.hold"},
				},
			})
			if got := model.ChargesIn(model.BaselineState); len(got) != 1 || got[0].Group != c.want {
				t.Errorf("got %d charges, want only %s", len(got), c.want)
			}
		})
	}
}

// The first job's charge is rejected for good, and a second job follows.
func TestRareJobsAfterARejection(t *testing.T) {
	t.Parallel()
	const (
		rejected    = due + refusal + failure
		due2, paid2 = `orders 2 {"status": "due", "made": "DATE"};`, `orders 2 {"status": "paid"};`
		one, second = due + charge + paid, due2 + charge + paid2
		account     = `accounts 1 {"name": "shop"};`
		lock        = `locks 1 {}; locks 1 gone;`
		lookup      = `READ crm.customer {};`
		cart, cart2 = `carts 1* gone|{"by": "ann"};`, `carts 2* gone|{"by": "bob"};`
		total       = `totals 1 {"cents": 4900};`
		total2      = `totals 2 {"cents": 9800};`
		touched     = `users 1* {"at": "DATE 01:00:00"}|{"at": "2020-01-01"};`
		touched2    = `users 2* {"at": "DATE 01:00:00"}|{"at": "2020-01-01"};`
		stamped     = `bills 1* {"paid": "DATE 01:00:00"}|{};`
		stamped2    = `bills 2* {"paid": "DATE 01:00:00"}|{};`
	)
	// first and second are the jobs when both succeed. before and after are what they do in the run.
	for name, c := range map[string]struct{ first, second, before, after, want string }{
		"a worker charges the next order, but leaves it due": {
			one, second, rejected, due2 + charge, "STUCK orders.status",
		},
		"a worker marks the old order as paid instead of the new one": {
			one, second, rejected, due2 + charge + paid, "STUCK orders.status",
		},
		"a shop no longer deletes the cart": {one + cart, second + cart2, rejected, second, "carts?"},
		"a worker looks up the customer, and ignores the rejection": {
			due + lookup + charge + paid, second, due + lookup + refusal + paid, second, "LOST orders.status:rejected",
		},
		"a worker books the rejected amount with the next one": {
			one + total, second + `totals 2 {"cents": 4900}`, rejected, second + total2, "WRONG totals.cents",
		},
		"a worker keeps a running total of attempted charges": {
			one + total, second + total2, rejected + total, second + total2, "",
		},
		"the rejected job has already opened the account": {one + account, second, rejected + account, second, ""},
		"a worker keeps its lock for the next job":        {one + lock, second + lock, rejected, second, ""},
		"a worker renews its token only once in a while": {
			one + `orders 1 {"token": "tDAY"};`, second + `orders 2 {"token": "uDAY"}`, rejected, second, "",
		},
		"an ORM sets updated_at after each attempt": {
			charge + touched, charge + touched2, refusal + touched, charge + touched2, "",
		},
		"a worker sets paid_at despite the rejection": {
			charge + stamped, charge + stamped2, refusal + stamped, charge + stamped2, "bills.paid:rejected?",
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			model := trial{baseline: c.first, other: c.first, two: c.first + c.second}.learn(t)
			run := historyOf(t, "2026-05-05", "step reject;"+c.before+"step mark next;"+c.after)
			run.Calls("stripe.charge")[0].Call.Rejected = true
			run.Steps[1].Transactions = map[string]int{"main": len(historyOf(t, "2026-05-05", c.before).Effects)}
			if got := fates(model.Judge(JudgedRun{History: run, RunKind: NextJob})); got != c.want {
				t.Errorf("got %q, want %q", got, c.want)
			}
		})
	}
}

// A webhook handler downgrades a customer when their old subscription ends, although they pay for a new one.
func TestAPlanIsResetDespiteANewSubscription(t *testing.T) {
	t.Parallel()
	const subscribe = `users 1* {"plan": "pro"}|{"plan": "free"};`
	model := trial{baseline: subscribe}.learn(t)
	run := historyOf(t, "2026-05-05", subscribe+`step mark ending; users 1 {"plan": "free"}`)
	run.Steps[0].Transactions = map[string]int{"main": 1}
	if model.CheckResubscribed(compare.Run{FinalState: model.FinalStateOf(run)}).Passes() {
		t.Error("the run passes")
	}
}

// A job's fee equals the hourly one, so only its statement tells the two apart.
func TestAFeeIsChargedTwiceAmongEqualHourlyFees(t *testing.T) {
	t.Parallel()
	const once = fee + `wallets 7 {"balance": 976};`
	for name, writes := range map[string][]string{"by an UPDATE": {"wallets"}, "by a stored procedure": nil} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			run := func(script string) history.History {
				h := historyOf(t, "2026-01-01", script)
				for _, op := range h.Operations[1:] {
					op.Request.Text, op.Writes = "the job's statement", writes
				}
				return h
			}
			model := Learn(CalibrationData{Samples: compare.Samples{
				Start: run(fee), Restart: run(fee), Baseline: run(once), Later: run(once),
			}})
			if model.Judge(JudgedRun{History: run(once + `wallets 7 {"balance": 964}`)}).Passes {
				t.Error("the run passes")
			}
		})
	}
}

// A call may serve two jobs, but the program's idempotency key is constant, so the service rejects the second one's.
func TestAKeyConflictIsNoBatch(t *testing.T) {
	t.Parallel()
	const purge = `POST cdn.purge {"key": "purge"};`
	model := trial{baseline: purge, roles: compare.Roles{"cdn.purge:batch": compare.Ignore}}.learn(t)
	run := historyOf(t, "2026-05-05", purge+"REFUSED cdn.purge {}")
	run.Operations[1].Call.Conflict = true
	if got := fates(model.Judge(JudgedRun{History: run, RunKind: TwoJobs})); got != "LOST cdn.purge" {
		t.Errorf("got %q", got)
	}
}

// A tracing library samples its reports, so two jobs need not send twice as many.
func TestSampledCallsAreNotCountedPerJob(t *testing.T) {
	t.Parallel()
	const trace = `POST apm.trace {};`
	model := compare.Learn(compare.Samples{
		Baseline: historyOf(t, "2026-01-01", charge+trace), Later: historyOf(t, "2027-02-03", charge),
	})
	two := model.FinalStateOf(historyOf(t, "2026-01-01", charge+charge+trace))
	if !model.CheckBatch(compare.Run{FinalState: two}, nil).Passes() {
		t.Error("the run fails")
	}
}

// A shop charges two buyers and records both payments, but has only one new row in tickets.
func TestAPaymentRowIsNotWhatARejectedBuyerPaidFor(t *testing.T) {
	t.Parallel()
	const (
		first  = "request 200 POST /buy;" + charge + `payments 1 {"cents": 4900}; tickets 1 {"cents": 4900};`
		second = " POST /buy;" + charge + `payments 2 {"cents": 4900};`
		both   = first + "rival 200" + second + `tickets 2 {"cents": 4900}`
	)
	for status, passes := range map[string]bool{"409": false, "200": true} { // 200: one ticket may admit both
		script := first + "rival " + status + second
		model := trial{baseline: first, two: both, other: script, job: "4900", charging: "stripe.charge"}.learn(t)
		if j := model.Judge(JudgedRun{History: historyOf(t, "2026-05-05", script), RunKind: Race}); j.Passes != passes {
			t.Errorf("the second buyer gets %s: passes: %t, with %q", status, j.Passes, fates(j))
		}
	}
}

// Stripe bills a subscriber after a job that has deleted something.
func TestWhichDeletionRemovesASubscriber(t *testing.T) {
	t.Parallel()
	const subscribe = `POST stripe.subscribe {}; customers 1 {"stripe": "cus_1", "user": "ann"};`
	for name, c := range map[string]struct {
		script string
		passes bool
	}{
		"a job deletes the user":                       {subscribe + `users ann* gone|{"plan": "pro"}`, false},
		"a checkout releases its own lock on the user": {`locks ann {};` + subscribe + "locks ann gone", true},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			baseline, run := historyOf(t, "2026-01-01", c.script), historyOf(t, "2026-01-01", c.script+";"+charge)
			baseline.Calls("stripe.subscribe")[0].Call.Subscription = &history.Subscription{}
			bill := run.Calls("stripe.charge")[0].Call
			bill.ByService, bill.Reply = true, `{"customer": "cus_1"}`
			model := compare.Learn(compare.Samples{Baseline: baseline, Later: baseline})
			if got := model.CheckBills(compare.Run{FinalState: model.FinalStateOf(run)}).Passes(); got != c.passes {
				t.Errorf("passes: %t", got)
			}
		})
	}
}

// An invoice's subject names the month, which must not become part of an answer or an accepted bug.
func TestAScopeOmitsWordsThatVary(t *testing.T) {
	t.Parallel()
	model := compare.Learn(compare.Samples{
		Baseline: historyOf(t, "2026-01-01", `POST smtp.send {"subject": "January invoice"}`),
		Later:    historyOf(t, "2027-02-03", `POST smtp.send {"subject": "February invoice"}`),
	})
	lost := model.Compare(compare.Run{FinalState: model.StartState}, model.BaselineState).Differences[0]
	if lost.Which != "invoice" {
		t.Errorf("the scope is %q", lost.Which)
	}
}
