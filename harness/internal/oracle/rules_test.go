package oracle

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"lostreply/harness/history"
	"lostreply/harness/internal/oracle/compare"
)

// fates lists a judgement's findings, its questions, and the rules that tolerated a difference.
func fates(j Judgement) string {
	var all []string
	for _, d := range j.Anomalies {
		switch {
		case d.Rule != "":
			all = append(all, "["+d.Rule+"]")
		case d.IsConsequence:
		case d.Topic == 0:
			all = append(all, d.Headline()+" "+d.Name)
		default:
			all = append(all, d.Name+"?")
		}
	}
	return strings.Join(slices.Compact(slices.Sorted(slices.Values(all))), ", ") + j.Inconclusive
}

// entries returns the script of a ledger. Each entry is "ACCOUNT KIND CENTS", with a balance after it if there is one.
func entries(all ...string) (script string) {
	for i, each := range all {
		words := append(strings.Fields(each), "null")
		script += fmt.Sprintf(`ledger %d {"account": %s, "kind": %q, "cents": %s, "after": %s};`,
			i+1, words[0], words[1], words[2], words[3])
	}
	return script
}

// Each rule gets a run that it tolerates, and a similar buggy run that it must not tolerate.
func TestWhatEachRuleLetsThrough(t *testing.T) {
	t.Parallel()
	const (
		ping    = `POST mailer.send {"to": "ann"};`
		order   = `carts SEQ {"by": "ann"}; items 1 {"cart": SEQ};`
		fees    = `wallets 7* {"cents": 997}|{"cents": 1000}; wallets 7 {"cents": 982};`
		topUp   = `wallets 7 {"cents": 5982};`
		attempt = `payments 1 {"state": "pending"};`
		beat    = `events 1 {"at": "DATE"};`
	)
	atMostOnce := trial{baseline: due + ping + paid, roles: compare.Roles{"mailer.send": compare.AtMostOnce}}
	debit := entries("7 debit -50")
	reversed := entries("7 debit -50", "7 reversal 50", "7 debit -50")
	sum := compare.Roles{
		"ledger.cents": compare.Sum,
		"ledger.kind":  compare.Ignore,
		"ledger.after": compare.Ignore,
	}
	for name, c := range map[string]struct {
		trial
		test      RunKind
		run, want string
	}{
		"a reversal":                   {trial{baseline: debit}, "", reversed, "ledger.cents?"},
		"a reversal, by its sum":       {trial{baseline: debit, roles: sum}, "", reversed, "[sum]"},
		"a reversal that says so":      {trial{baseline: debit, roles: compare.Roles{"ledger.cents": compare.Sum}}, "", reversed, "ledger.cents?"},
		"two debits and no reversal":   {trial{baseline: debit, roles: sum}, "", entries("7 debit -50", "7 debit -50"), "DONE TWICE ledger.cents"},
		"a reversal for somebody else": {trial{baseline: debit, roles: sum}, "", entries("7 debit -50", "8 reversal 50", "7 debit -50"), "DONE TWICE ledger.cents, WRONG ledger.cents"},
		"a sum of 0, doubled": {
			trial{baseline: entries("7 a -50", "7 a 50"), roles: sum}, "", entries("7 a -50", "7 a 50", "7 a -50", "7 a 50"), "DONE TWICE ledger",
		},
		"a running balance": {trial{baseline: entries("7 a 49 49", "7 b 15 64"), roles: sum}, AnyOrder, entries("7 b 15 15", "7 a 49 64"), ""},
		"a running balance that is off": {
			trial{baseline: entries("7 a 49 49", "7 b 15 64"), job: "64"}, AnyOrder, entries("7 b 15 15", "7 a 49 49"), "WRONG ledger.after",
		},

		"a count that equals its id": {trial{baseline: charge + `items SEQ {"count": 1}`}, "", charge + `items 2 {"count": 2}`, "items.count?"},
		"a further fee":              {trial{idle: fees, baseline: fees + topUp}, "", fees + topUp + `wallets 7 {"cents": 5970}`, ""},
		"a top-up among fees":        {trial{idle: fees, baseline: fees + topUp}, "", fees + topUp + `wallets 7 {"cents": 10982}`, "DONE TWICE wallets.cents"},
		"a row like a heartbeat": {
			trial{idle: beat, baseline: charge + beat + `events 2 {"at": "DATE"}`, two: beat + `events 2 {"at": "DATE"}; events 3 {"at": "DATE"}`},
			"", charge + beat, "events?",
		},
		"a declared result in the background": {
			trial{idle: fees, baseline: charge + fees, roles: compare.Roles{"wallets.cents": compare.Result}}, "", charge + fees + `wallets 7 {"cents": 979}`,
			"DONE TWICE wallets.cents",
		},
		"a declared column of an ignored table": {
			trial{baseline: charge + fee, roles: compare.Roles{"wallets": compare.Ignore, "wallets.balance": compare.Result}}, "", charge, "LOST wallets.balance",
		},

		"a success, and nothing":   {trial{baseline: "request 201;" + order}, "", "request 201", "LOST carts, items?"},
		"a success, and a part":    {trial{baseline: "request 201;" + order}, "", `request 201; carts 1 {"by": "ann"}`, "items?"},
		"everything twice":         {trial{baseline: order}, "", order + `carts 2 {"by": "ann"}; items 2 {"cart": 2}`, "DONE TWICE carts, items?"},
		"no success, and nothing":  {trial{baseline: "request 201;" + order}, "", "request 500", ""},
		"200 for 303, and nothing": {trial{baseline: "request 303 POST /pay;" + charge}, "", "request 200 POST /pay", "/pay:200?"},
		"200 for 303, and a charge": {
			trial{baseline: "request 303 POST /pay;" + charge + payment, roles: compare.Roles{"/pay:200": compare.Ignore}}, "", "request 200 POST /pay;" + charge, "LOST stripe.charge",
		},
		"200 for a later copy": {trial{baseline: "request 303 POST /pay;" + charge}, "", "request 0 POST /pay; again 200 POST /pay", "LOST stripe.charge"},

		"in flight, at an unknown service": {trial{baseline: ping}, "", ping + "fault; start;" + ping, "mailer.send:in-flight?"},
		"at most once, lost":               {atMostOnce, "", due + "fault; start;" + paid, "[at-most-once]"},
		"at most once, without a fault":    {atMostOnce, "", due + paid, "LOST mailer.send"},
		"at most once, repeated":           {atMostOnce, "", due + ping + "fault; start;" + ping + paid, "DONE TWICE mailer.send"},
		"no longer in flight": {
			trial{baseline: due + ping + claim + paid, roles: compare.Roles{"mailer.send:in-flight": compare.Ignore}}, "", due + ping + claim + "fault; start;" + ping + paid, "DONE TWICE mailer.send",
		},
		"in flight, with an amount": {
			trial{baseline: `POST mailer.send {"n": 49}`}, "", `POST mailer.send {"n": 49}; fault; start; POST mailer.send {"n": 49}`, "DONE TWICE mailer.send",
		},
		"a PUT that is declared": {trial{baseline: `PUT crm.user {}`, roles: compare.Roles{"crm.user": compare.Result}}, "", `PUT crm.user {}; PUT crm.user {}`, "DONE TWICE crm.user"},

		"parked in a row of its own": {
			trial{baseline: `jobs 1 {};` + attempt + charge + `payments 1 {"state": "paid"}; jobs 1 gone`}, "",
			`jobs 1 {};` + attempt + `fault; payments 1 {"state": "unverified"}; jobs 1 gone`, "payments.state:unverified?",
		},
		"parked there, but done here": {
			trial{baseline: due + attempt + charge + `payments 1 {"state": "paid"};` + paid}, "",
			due + attempt + `fault; payments 1 {"state": "unverified"};` + paid, "LOST stripe.charge, payments.state?",
		},
		"a stored error, and a debit at each attempt": {
			trial{baseline: due + fee + charge + paid}, StoredError, due + fee + charge + `wallets 7 {"balance": 976}`, "[blocked], wallets.balance?",
		},

		"an old copy that has expired": {
			trial{baseline: "request 200 POST /hook;" + charge + payment, late: "request 400 POST /hook"}, "",
			"request 0 POST /hook;" + charge + "later; again 400 POST /hook", "[blocked]",
		},
		"an old copy that has not": {
			trial{baseline: "request 200 POST /hook;" + charge + payment, late: "request 200 POST /hook"}, "",
			"request 0 POST /hook;" + charge + "later; again 410 POST /hook", "LOST stripe.charge",
		},
		"an old copy that has expired, and a second charge": {
			trial{baseline: "request 200 POST /hook;" + charge, late: "request 400 POST /hook"}, "",
			"request 0 POST /hook;" + charge + "later; again 400 POST /hook;" + charge, "DONE TWICE stripe.charge, [blocked]",
		},
	} {
		judgement := c.learn(t).Judge(JudgedRun{History: historyOf(t, "2026-05-05", c.run), RunKind: c.test})
		if got := fates(judgement); got != c.want {
			t.Errorf("%s: got %q, want %q", name, got, c.want)
		}
	}
}

func TestDates(t *testing.T) {
	t.Parallel()
	month := func(from time.Time) time.Time { return from.AddDate(0, 1, 0) }
	today := func(now time.Time) time.Time { return now.Truncate(24 * time.Hour) }
	now := func(now time.Time) time.Time { return now }
	longAgo := func(time.Time) time.Time { return time.Unix(1e9, 0).UTC() }
	for name, c := range map[string]struct {
		first func(now time.Time) time.Time
		next  func(old, now time.Time) time.Time
		twice string
	}{
		"a month from its old value":  {first: today, next: func(old, _ time.Time) time.Time { return month(old) }, twice: "plans.until?"},
		"a month from the setup":      {first: now, next: func(old, _ time.Time) time.Time { return month(old) }, twice: "plans.until?"},
		"a month from a fixed date":   {first: longAgo, next: func(old, _ time.Time) time.Time { return month(old) }, twice: "plans.until?"},
		"a month from now":            {first: now, next: func(_, now time.Time) time.Time { return month(now) }},
		"30 days from today":          {first: today, next: func(_, now time.Time) time.Time { return today(now).AddDate(0, 0, 30) }},
		"a lease as long as the wait": {first: now, next: func(_, now time.Time) time.Time { return now.Add(history.Downtime) }},
		"a month from whichever is later": {first: longAgo, twice: "plans.until?", next: func(old, now time.Time) time.Time {
			return month(slices.MaxFunc([]time.Time{old, now}, time.Time.Compare))
		}},
	} {
		run := func(start time.Time, changes ...time.Duration) history.History {
			h, old := historyOf(t, "2026-05-05", charge), c.first(start)
			h.Start = start
			for _, at := range changes {
				next := c.next(old, start.Add(at))
				h.Effects = append(h.Effects, history.Effect{
					Place:     "main",
					Kind:      history.RowEffect,
					Object:    "plans",
					ID:        "7",
					Committed: start.Add(at),
					Before: map[string]any{
						"until": old.Format(time.RFC3339),
					},
					After: map[string]any{"until": next.Format(time.RFC3339)},
				})
				old = next
			}
			return h
		}
		start := time.Date(2027, 1, 10, 23, 50, 0, 0, time.UTC)
		model := Learn(
			CalibrationData{
				Samples: compare.Samples{
					Baseline: run(start, 0),
					Later:    run(time.Date(2028, 2, 12, 14, 32, 0, 0, time.UTC), 0),
				},
			},
		)
		if got := fates(model.Judge(JudgedRun{History: run(start, history.Downtime)})); got != "" {
			t.Errorf("%s, late: got %q", name, got)
		}
		if got := fates(model.Judge(JudgedRun{History: run(start, 0, history.Downtime)})); got != c.twice {
			t.Errorf("%s, twice: got %q, want %q", name, got, c.twice)
		}
	}
}

// A second job follows a fault that the first job survived.
func TestNextJob(t *testing.T) {
	t.Parallel()
	const (
		first  = "request 200 POST /pay;" + charge
		next   = "step mark next;"
		second = `POST stripe.charge {"amount": 5300};`
		both   = first + next + "rival 200 POST /pay;" + second
	)
	for name, c := range map[string]struct{ run, want string }{
		"both are done":           {both, ""},
		"the server stays broken": {first + next + "rival 500 POST /pay", "STUCK stripe.charge"},
		"the second pays for both": {
			first + next + `rival 200 POST /pay; POST stripe.charge {"amount": 10200}`, "WRONG stripe.charge.amount",
		},
	} {
		model := trial{baseline: first, two: both}.learn(t).With(func(e CalibrationRun) history.History {
			if len(e.Withheld) > 0 {
				return historyOf(t, "2026-01-01", first+next+"rival 0 POST /pay")
			}
			return historyOf(t, "2026-01-01", both)
		})
		judgement := model.Judge(JudgedRun{History: historyOf(t, "2026-05-05", c.run), RunKind: NextJob})
		if got := fates(judgement); got != c.want {
			t.Errorf("%s: got %q, want %q", name, got, c.want)
		}
	}
}
