package oracle

import (
	"strings"
	"testing"

	"lostreply/harness/internal/oracle/compare"
)

func TestWhatAnAcceptedDifferenceCovers(t *testing.T) {
	t.Parallel()
	const (
		licence = `POST smtp.send {"subject": "Your licence 7"};`
		both    = `orders 1 {"status": "due"}; orders 2 {"status": "due"};` + charge
		other   = `orders 2 {"status": "paid"};`
		tips    = `POST smtp.send {"subject": "Some tips"};`
	)
	for _, c := range []struct{ accepted, baseline, run, want string }{
		{"smtp.send (Some tips): fewer", licence + tips, licence, "[accepted]"},
		{"smtp.send (Some tips): fewer", licence + tips, tips, "LOST smtp.send"},
		{"smtp.send (Your licence): fewer", licence + tips, tips, "[accepted]"},
		{"smtp.send: fewer", licence + tips, licence, "[accepted]"},
		{"smtp.send: fewer", licence + tips, tips, "LOST smtp.send"},
		{"stripe.charge: more", charge, charge + charge, "[accepted]"},
		{"stripe.charge: more", charge, strings.Repeat(charge, 20), "DONE TWICE stripe.charge"},
		{"stripe.charge: more x19", charge, strings.Repeat(charge, 3), "[accepted]"},
		{"orders.status: unfinished", both + paid + other, both + paid, "[accepted]"},
		{"orders.status: unfinished", both + paid + other, both, "STUCK orders.status"},
		{"orders.status: unfinished x2", both + paid + other, both, "[accepted]"},
	} {
		known, _ := compare.ParseException(c.accepted)
		known.Entry = "known"
		run := JudgedRun{History: historyOf(t, "2026-05-05", c.run), Accepted: []compare.Exception{known}}
		if got := fates(trial{baseline: c.baseline}.learn(t).Judge(run)); got != c.want {
			t.Errorf("%q for the run %s: got %q, want %q", c.accepted, c.run, got, c.want)
		}
	}
}

func TestAnAnswerHasALimitOnlyIfItGivesOne(t *testing.T) {
	t.Parallel()
	run := JudgedRun{History: historyOf(t, "2026-05-05", charge+`notes 1 {}; notes 2 {}; notes 3 {}`)}
	for key, passes := range map[string]bool{"notes: more": true, "notes: more x3": true, "notes: more x2": false} {
		j := trial{baseline: charge, roles: compare.Roles{key: compare.Ignore}}.learn(t).Judge(run)
		if j.Passes != passes {
			t.Errorf("%q for three notes: got %q, want passes=%t", key, fates(j), passes)
		}
	}
}

// A pay run inserts a row for each payout, and stops at the first one that needs a review.
func TestAParkedRowExcusesNoOtherInsert(t *testing.T) {
	t.Parallel()
	const (
		first  = `POST bank.pay {"amount": 5000}; payouts 11 {"cents": 5000, "status": "paid"};`
		parked = `payouts 11 {"cents": 5000, "status": "review"}; fault;`
		second = `POST bank.pay {"amount": 5100}; payouts 12 {"cents": 5100, "status": "paid"};`
	)
	model := trial{baseline: first + second, roles: compare.Roles{"payouts.status:review": compare.Ignore}}.learn(t)
	for run, passes := range map[string]bool{parked + second: true, parked: false} {
		if j := model.Judge(JudgedRun{History: historyOf(t, "2026-05-05", run)}); j.Passes != passes {
			t.Errorf("%s: got %q, want passes=%t", run, fates(j), passes)
		}
	}
}
