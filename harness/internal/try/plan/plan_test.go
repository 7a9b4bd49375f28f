package plan

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"lostreply/harness/internal/planner"
)

func TestInjectionPoints(t *testing.T) {
	t.Parallel()
	kinds := map[planner.PointKind]string{
		planner.AtCall: "call", planner.AtBatch: "loop", planner.AtRead: "get",
		planner.AtWrite: "write", planner.InTransaction: "uncommitted", planner.AtStoreRead: "read",
	}
	for name, c := range map[string]struct {
		job  sample
		want string
	}{
		"writes and calls": {
			sample{work: "update orders; call stripe.pay; update orders"},
			"update orders (write); stripe.pay (call); update orders#2 (write)",
		},
		"transaction": {
			sample{work: "begin; insert ledger; commit"},
			"insert ledger (uncommitted); commit (write)",
		},
		"read-only transaction": {
			sample{work: "begin; select orders; commit"},
			"select orders (read)",
		},
		"read-only call": {
			sample{work: "get rates.latest"},
			"rates.latest (get)",
		},
		"a write that matches no row is a read": {
			sample{work: "insert seen?"},
			"insert seen (read)",
		},
		"empty polls are neither points nor counted": {
			sample{idle: "update orders?", work: "update orders?; update orders"},
			"update orders (write)",
		},
		"heartbeat": {
			sample{idle: "update workers", work: "update workers; insert ledger"},
			"insert ledger (write)",
		},
		"read that also occurs without the job": {
			sample{idle: "select settings", work: "select settings; insert ledger"},
			"insert ledger (write)",
		},
		"the same read in a request handler": {
			sample{idle: "select settings", work: "POST /pay; select settings; respond"},
			"select settings (read)",
		},
		"two reads with the same breakpoint": {
			sample{work: "select orders?; select orders"},
			"select orders (read)",
		},
		"loop of writes": {
			sample{work: "insert items; insert items; insert items"},
			"insert items (write); insert items#2 (write)",
		},
		"loop of calls": {
			sample{work: "call sms.send; call sms.send; call sms.send"},
			"sms.send (call); sms.send#2 (loop); sms.send#3 (loop)",
		},
		"the sender is not under test": {
			sample{sender: "insert orders", work: "update orders"},
			"update orders (write)",
		},
	} {
		t.Run(name, func(t *testing.T) {
			pl := c.job.plan()
			var got []string
			for _, p := range slices.Concat(pl.Points, pl.reads) {
				got = append(got, fmt.Sprintf("%s (%s)", eventAt(p), kinds[p.PointKind]))
			}
			expectList(t, got, c.want)
		})
	}
}

func TestLongLoopKeepsItsFirstAndLastCalls(t *testing.T) {
	t.Parallel()
	pl := sample{work: "call sms.send" + strings.Repeat("; call sms.send", 19)}.plan()
	var got []string
	for _, p := range pl.Points {
		got = append(got, fmt.Sprint(p.Nth))
	}
	expectList(t, got, "1; 2; 3; 4; 5; 6; 7; 8; 19; 20")
}

func TestOperationsWithoutFaultsAreExplained(t *testing.T) {
	t.Parallel()
	for want, job := range map[string]sample{
		onlyPrepares + ": begin":             {work: "begin; insert items; commit"},
		planner.IsInLoop + ": insert items":  {work: "insert items; insert items; insert items"},
		isBehindRead + ": select items":      {work: "select items?; select items"},
		comesWithoutJob + ": update workers": {idle: "update workers", work: "update workers; insert items"},
	} {
		expectList(t, job.plan().LeftOut(), want)
	}
}

func TestChargeClassifiedAsHeartbeatIsReportedAsUntested(t *testing.T) {
	t.Parallel()
	pl := sample{idle: "call stripe.pay", work: "call stripe.pay; update orders"}.plan()
	expectList(t, pl.Unreachable, "faults at stripe.pay, as your programs make the same calls without the job")
}

func TestChangedPoints(t *testing.T) {
	t.Parallel()
	saved := sample{work: "insert a; insert b; insert c"}.plan().Outline()
	for work, want := range map[string]string{
		"insert a; insert b; insert c":                "",
		"insert a; call sms.send; insert b; insert c": "POST /send; insert b",
		"insert a; insert c":                          "insert c",
	} {
		pl := sample{work: work}.plan()
		var got []string
		for _, id := range pl.ChangedSince(saved, strings.Clone, false) {
			got = append(got, pl.Baseline().Operations[id-1].Label())
		}
		expectList(t, got, want)
	}
}

func TestJobsThatStripeInitiates(t *testing.T) {
	t.Parallel()
	for job, want := range map[sample]string{
		server:       "",
		checkout:     "refund",
		subscription: "renewal; declined-renewal; late-renewal; failed-renewal; cancellation",
	} {
		pl := job.plan()
		var got []string
		for _, next := range StripeJobsAfter(pl.Job, pl.Calibration) {
			got = append(got, strings.TrimPrefix(next.Name, "stripe-"))
		}
		expectList(t, got, want)
	}
}

func TestWebhookWithoutChangeIsNotHandled(t *testing.T) {
	t.Parallel()
	if got := subscription.plan().HandledWebhooks(); len(got) != 2 || !got["paid"] || got["created"] {
		t.Errorf("got %v, want only paid to be handled", got)
	}
}
