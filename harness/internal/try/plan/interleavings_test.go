package plan

import (
	"slices"
	"testing"

	"lostreply/harness/internal/oracle"
	"lostreply/harness/internal/planner"
)

// handler returns the plan of a job that consists of one request.
func handler(name string, after *Plan, work string) *Plan {
	return sample{name: name, after: after, work: "POST /" + name + "; " + work + "; respond"}.plan()
}

// serialOrders describes the serial executions that define the valid outcomes of a table row's first fault.
func serialOrders(pl *Plan, id planner.FaultID) (orders []string) {
	for _, order := range pl.RunOf(placed(pl, id)[0]).Orders {
		orders = append(orders, pl.DescribeOrder(order))
	}
	return orders
}

func TestWhereJobsAreInterleaved(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct{ pay, cancel, want string }{
		"both write": {
			"update orders",
			"update orders",
			"cancel,pay at update orders; pay,cancel at update orders",
		},
		"different tables": {"update orders", "update users", ""},
		"both only read the shared table": {
			"select users; call stripe.pay",
			"select users; insert notes",
			"",
		},
		"one reads and then calls": {
			"select orders; call stripe.pay; insert ledger",
			"update orders",
			"cancel,pay at update orders; pay,cancel at stripe.pay",
		},
		"a shared queue is no conflict": {
			"push; call stripe.pay",
			"push",
			"",
		},
		"only the first write of a transaction": {
			"begin; insert seats; update seats; commit",
			"select seats",
			"pay,cancel at insert seats",
		},
		"also COMMIT after a read": {
			"begin; insert seats; select seats; commit",
			"select seats",
			"pay,cancel at commit; pay,cancel at insert seats",
		},
	} {
		t.Run(name, func(t *testing.T) {
			pl := handler("pay", nil, c.pay)
			pl.Interleave([]*Plan{handler("cancel", nil, c.cancel)})
			var got []string
			for _, p := range placed(pl, "job-during-job") {
				got = append(got, p.participants+" at "+eventAt(p.Point))
			}
			slices.Sort(got)
			expectList(t, got, c.want)
		})
	}
}

func TestInterleavingOfTwoJobs(t *testing.T) {
	t.Parallel()
	pl := handler("pay", nil, "update orders")
	pl.Interleave([]*Plan{handler("cancel", nil, "select orders; update orders")})
	expectList(t, pairTexts(pl), "pay concurrent with cancel, at orders")
	expectList(t, stepsOfFault(t, pl, "job-during-job", planner.RunOptions{}),
		"start w; start job; breakpoint update orders request; start cancel; release")
	expectList(t, serialOrders(pl, "job-during-job"), "pay, then cancel; cancel, then pay")

	reversed := oracle.CalibrationRun{With: "cancel", RivalFirst: true}
	expectList(t, stepsOf(pl.Job, func(s *Script) { pl.WriteOrder(s, reversed) }), "start w; start cancel; start job")
}

func TestConflictingJobsWithDifferentPredecessorsAreReported(t *testing.T) {
	t.Parallel()
	pl := handler("pay", handler("order", nil, "insert orders"), "update orders")
	pl.Interleave([]*Plan{handler("purge", nil, "update orders")})
	expectList(t, pairTexts(pl), "")
	expectList(t, pl.UntestedPairs, "pay concurrent with purge, as they do not follow the same job")
}

func TestSuccessorIsInterleavedOnlyWithRemainingWork(t *testing.T) {
	t.Parallel()
	for remaining, want := range map[string]string{
		"":                                      "",
		"; update orders":                       "", // holding a task before its first operation is a serial order
		"; select orders; update orders":        "follower-during-task",
		"; sleep; select orders; update orders": "job-during-timer; timer-during-job",
	} {
		pl := sample{name: "order", work: "POST /order; insert orders; respond" + remaining}.plan()
		pl.Interleave([]*Plan{handler("pay", pl, "update orders")})
		var got []string
		for _, p := range pl.interleavings() {
			got = append(got, string(p.FaultID))
		}
		expectList(t, got, want)
	}
}

func TestRequestIsInterleavedWithAnEarlierTask(t *testing.T) {
	t.Parallel()
	const upload, task = "POST /upload; insert files; respond; ", "select files; update files; "
	pl := sample{work: upload + task + "POST /edit; update files; respond"}.plan()
	expectList(t, stepsOfFault(t, pl, "request-during-task", planner.RunOptions{}),
		"start w; start job; breakpoint w request; breakpoint update files request; release; release")
	expectList(t, stepsOfFault(t, pl, "task-during-request", planner.RunOptions{}),
		"start w; start job; breakpoint select files request; breakpoint update files request; release; release")
	orders := serialOrders(pl, "request-during-task")[1:] // the first is the baseline
	expectList(t, orders, "the task, then the request; the request, then the task")
}

func TestPairText(t *testing.T) {
	t.Parallel()
	for pair, want := range map[string]string{
		"":                           "",
		"pay-beside-timeout":         "pay concurrent with timeout",
		"pay-beside-time":            "pay concurrent with a timer",
		"pay-beside-time-after-edit": "pay concurrent with a timer after edit",
	} {
		if got := PairText(pair); got != want {
			t.Errorf("PairText(%q) = %q, want %q", pair, got, want)
		}
	}
}

func pairTexts(pl *Plan) (texts []string) {
	for _, pair := range pl.Pairs() {
		texts = append(texts, pair.String())
	}
	return texts
}
