package plan

import (
	"slices"
	"testing"

	"lostreply/harness/history"
	"lostreply/harness/internal/oracle/classify"
	"lostreply/harness/internal/planner"
)

func TestFailedFaultsComeFirst(t *testing.T) {
	t.Parallel()
	var all []Planned
	for _, name := range []string{"a", "b", "c"} {
		all = append(all, Planned{Fault: planner.Fault{FaultID: planner.FaultID(name), Name: name, At: planner.AtJob}})
	}
	count := FailedFirst(all, []string{all[2].Key(), "a fault that is gone"})
	if order := all[0].Name + all[1].Name + all[2].Name; count != 1 || order != "cab" {
		t.Errorf("%d faults were moved, and the order is %s; want 1 and cab", count, order)
	}
}

func TestMoneyIsAtRiskFromTheWriteBeforeItToTheCommitAfterIt(t *testing.T) {
	t.Parallel()
	var points []Point
	kinds := []planner.PointKind{
		planner.AtWrite, planner.AtStoreRead, planner.AtWrite, planner.AtCall,
		planner.InTransaction, planner.AtWrite, planner.AtStoreRead, planner.AtWrite, planner.AtJob,
	}
	for i, at := range kinds {
		points = append(points, Point{Point: planner.Point{Operation: &history.Operation{ID: i + 1}, PointKind: at}})
	}
	weigh(points, func(p Point) classify.Severity {
		if p.PointKind == planner.AtCall {
			return classify.Money
		}
		return classify.Unknown
	})
	const money, rest = classify.Money, classify.Unknown
	for i, want := range []classify.Severity{rest, money, money, money, money, money, rest, rest, money} {
		if points[i].priority.severity != want {
			t.Errorf("point %d has the severity %d, want %d", i, points[i].priority.severity, want)
		}
	}
}

// Only these rows find the bugs of these programs, so they must not need --all.
func TestRareFaultsThatAProgramNeeds(t *testing.T) {
	t.Parallel()
	locksAndCharges := sample{work: "begin; lock orders; call stripe.pay; update orders; commit"}
	for _, c := range []struct {
		program string
		fault   planner.FaultID
		job     sample
	}{
		{"charges the orders that it has locked, but marks all due ones as paid", "race-one-worker", locksAndCharges},
		{"retries a 504 with a new idempotency key, and a lost reply with the same", "gateway-timeout", poller},
		{"retries a 5xx, but swallows a connection error", "reset-before-call", poller},
		{"retries a 503 for long enough, but gives up after a few connection errors", "network-outage", poller},
		{"commits an order, and then enqueues its task", "sender-crash", lateSender},
		{"polls only above the highest ID seen, as watermill-sql 1.4 did", "late-job-commit", poller},
	} {
		if !slices.ContainsFunc(placed(c.job.plan(), c.fault), func(p Planned) bool { return p.Round != planner.Extra }) {
			t.Errorf("%s needs --all, so try passes a program that %s", c.fault, c.program)
		}
	}
}
