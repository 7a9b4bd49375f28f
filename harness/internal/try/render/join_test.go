package render

import (
	"slices"
	"strings"
	"testing"

	"lostreply/harness/history"
	"lostreply/harness/internal/planner"
	"lostreply/harness/internal/try/plan"
	"lostreply/harness/internal/try/verdict"
)

func TestShardsTryEachFaultOnceInWhateverOrderTheySawTheEvents(t *testing.T) {
	t.Parallel()
	var all []plan.Planned
	for _, f := range planner.Faults[:4] {
		for _, event := range []string{"update jobs", "insert orders"} {
			point := plan.Point{Point: planner.Point{Operation: &history.Operation{}, Address: planner.Address{Event: event}}}
			all = append(all, plan.Planned{Fault: f, Point: point})
		}
	}
	tried := 0
	for shard := 1; shard <= 2; shard++ {
		slices.Reverse(all)
		part := Output{Shard: shard, Shards: 2}.InShard(all)
		if tried += len(part); len(part) != len(all)/2 {
			t.Errorf("shard %d has %d of %d faults", shard, len(part), len(all))
		}
	}
	if tried != len(all) {
		t.Errorf("the shards try %d of %d faults", tried, len(all))
	}
}

// All these races have one read in common, as each job loads the payment with the same code.
func TestARaceIsToldWithThatOfAPairOnlyIfTheyShareAJob(t *testing.T) {
	t.Parallel()
	race := func(job, subject string) Finding {
		cause := verdict.Cause{Route: plan.NameFrom(job, "-") + "-", Mistake: "check-then-act"}
		cause.IsInterleaving = strings.Contains(cause.Route, plan.PairSeparator)
		points := []string{"select payment"}
		advice := Advice{Mistake: cause.Mistake}
		jobs := []string{job}
		if cause.IsInterleaving {
			jobs = plan.JobsOfPair(plan.NameFrom(job, "-"))
		}
		return Finding{Job: job, jobs: jobs, Advice: advice, cause: cause, subjects: []string{subject}, points: points}
	}
	pair := race("capture beside cancel", "payment")
	for job, want := range map[string]bool{
		"capture":                       true,
		"refund beside cancel":          true,
		"edit beside time after cancel": true,
		"refund":                        false,
		"refund beside edit":            false,
	} {
		if got := race(job, "credit_line").isSameAs(pair); got != want {
			t.Errorf("is the race of %s the same as that of %s: got %t, want %t", job, pair.Job, got, want)
		}
	}
}

func TestFindingsThatPrintAlikeGetTheirInjectionPoint(t *testing.T) {
	t.Parallel()
	findings := []Finding{{Summary: "2 charges", site: "commit"}, {Summary: "2 charges", site: "POST /pay"}}
	disambiguate(findings)
	got := []string{findings[0].Summary, findings[1].Summary}
	if want := []string{"2 charges", "2 charges, after a fault at POST /pay"}; !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestInconclusiveResultsOfAllPartsAreGroupedByReason(t *testing.T) {
	t.Parallel()
	part := func(subject, reason string) Part {
		return Part{Report: Report{Inconclusive: []verdict.InconclusiveResult{{Subject: subject, Reason: reason}}}}
	}
	joined, _ := merge([]Part{part("a: crash", "hung"), part("", "full"), part("b: pause", "hung"), part("", "full")})
	got := onceForEachReason(joined.Inconclusive)
	if want := []string{"a: crash (and 1 more): hung", "full"}; !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}
