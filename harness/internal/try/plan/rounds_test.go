package plan

import (
	"fmt"
	"slices"
	"testing"

	"lostreply/harness/history"
	"lostreply/harness/internal/oracle/compare"
	"lostreply/harness/internal/planner"
)

// firstRound returns the events at which the first round injects the given table rows, in order.
func firstRound(pl *Plan, ids ...planner.FaultID) (events []string) {
	for _, p := range pl.Applicable() {
		if p.Round == planner.FirstRound && slices.Contains(ids, p.FaultID) {
			events = append(events, eventAt(p.Point))
		}
	}
	return events
}

func TestFirstRound(t *testing.T) {
	t.Parallel()
	crashes := []planner.FaultID{"crash-after-call", "crash-after-commit"}
	errors := []planner.FaultID{"transient-error", "deadlock", "reset-before-commit"}
	for name, c := range map[string]struct {
		job  sample
		rows []planner.FaultID
		want string
	}{
		"a crash at each call and commit": {poller, crashes, "stripe.pay; update orders; commit"},
		"one error at each":               {poller, errors, "stripe.pay; update orders; insert ledger"},
		"a store without deadlocks":       {sample{work: "push"}, errors, "redis.rpush"},
		"no error at a read":              {sample{work: "get rates.latest"}, errors, ""},
		"a loop counts once":              {sample{work: "insert items; insert items"}, crashes, "insert items"},
		"a duplicate of each request": {
			twoRequests, []planner.FaultID{planner.ConcurrentRequest}, "update orders; insert sessions",
		},
		"a webhook's write precedes an email": {
			sample{work: "POST /buy; call smtp.send; respond; purchase; webhook paid; update orders; respond"},
			crashes, "update orders; smtp.send",
		},
		"a declared result precedes a payment": {
			sample{work: "call stripe.pay; insert notes", roles: &compare.Roles{"notes": compare.Result}},
			crashes, "insert notes; stripe.pay",
		},
	} {
		t.Run(name, func(t *testing.T) { expectList(t, firstRound(c.job.plan(), c.rows...), c.want) })
	}
}

func TestATableThatAnInvariantReadsComesFirst(t *testing.T) {
	t.Parallel()
	pl := sample{work: "call stripe.pay; update orders; insert notes"}.plan()
	pl.Calibration.Baseline.Invariants = []history.Invariant{{Place: MainDatabase, Identifiers: []string{"notes"}}}
	expectList(t, firstRound(pl, "crash-after-commit"), "insert notes; update orders")
}

func TestACommitThatJobsShareCountsOnce(t *testing.T) {
	t.Parallel()
	pl := handler("rename", nil, "insert visits; update users")
	pl.SetEarlierJobs([]*Plan{handler("pay", nil, "insert visits; update orders")})
	var got []string
	for _, p := range placed(pl, "crash-after-commit") {
		got = append(got, fmt.Sprint(p.Event, " in ", p.Round))
	}
	expectList(t, got, "insert visits in round 2; update users in round 1")
}
