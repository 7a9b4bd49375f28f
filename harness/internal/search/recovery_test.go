package search

import (
	"cmp"
	"slices"
	"testing"

	"lostreply/harness/check"
)

const (
	errorsAndCrashes = "{only: [service-error, crash], not_at: ['crash-before-call: *', 'crash-before-commit: *', 'rate-limit: *']}"
	singles          = "baseline after-call after-write service-error-before-call"
	// The first fault runs again, since a trial keeps no history.
	followed = singles + " service-error-before-call"
	pair     = "service-error-before-call+after-write"
	atSweep  = "crash-after-commit: w, at update jobs of jobs.state → swept"
)

var afterError = []string{"service-error-before-call"}

func TestFaultsInTheRecovery(t *testing.T) {
	for name, row := range map[string]struct {
		sweepsAfter []string
		outcomes    outcomes
		known       []string
		options     Options
		runs        string
		verdict     check.Verdict
		lines       string
	}{
		"no new work":              {runs: singles + " probe", verdict: check.Pass},
		"a pair passes":            {sweepsAfter: afterError, runs: followed + " " + pair + " probe", verdict: check.Pass},
		"a pair fails":             {sweepsAfter: afterError, outcomes: outcomes{pair: "[a]"}, runs: followed + " " + pair, verdict: check.Fail, lines: "FAIL jobs [a] ×1"},
		"a pair has no verdict":    {sweepsAfter: afterError, outcomes: outcomes{pair: "trouble"}, runs: followed + " " + pair + " probe", lines: "ok jobs; INCONCLUSIVE trouble ×1"},
		"the first fault fails":    {sweepsAfter: afterError, outcomes: outcomes{afterError[0]: "[a]"}, runs: singles, verdict: check.Fail, lines: "FAIL jobs [a] ×1"},
		"it fails when followed":   {sweepsAfter: afterError, outcomes: outcomes{afterError[0]: "ok [a]"}, runs: followed, verdict: check.Fail, lines: "FAIL jobs [a] ×1"},
		"it then has no verdict":   {sweepsAfter: afterError, outcomes: outcomes{afterError[0]: "ok trouble"}, runs: followed + " probe", lines: "ok jobs; INCONCLUSIVE trouble ×1"},
		"work is followed once":    {sweepsAfter: []string{"after-call", afterError[0]}, runs: followed + " " + pair + " probe", verdict: check.Pass},
		"two crashes repeat twice": {sweepsAfter: []string{"after-call"}, runs: singles + " after-call probe", verdict: check.Pass},
		"--quick":                  {sweepsAfter: afterError, options: Options{Quick: true}, runs: singles + " probe", verdict: check.Pass},
		"known by the second":      {sweepsAfter: afterError, outcomes: outcomes{pair: "[a]"}, known: []string{atSweep + "; after crash-after-call: w, at POST /other of push"}, runs: followed + " " + pair + " probe", verdict: check.Pass, lines: "ok jobs; known jobs [a] ×1"},
	} {
		t.Run(name, func(t *testing.T) {
			e := newScripted(t, errorsAndCrashes, oneCommand, row.outcomes)
			e.sweepsAfter = row.sweepsAfter
			e.accepts("[a]", row.known...)
			e.expect(t, row.options, row.runs, row.verdict, cmp.Or(row.lines, "ok jobs"))
		})
	}
}

func TestContinueFollowsTheFaultsOfAQuickSearch(t *testing.T) {
	e := newScripted(t, errorsAndCrashes, oneCommand, outcomes{pair: "[a]"})
	e.sweepsAfter = afterError
	e.expect(t, Options{Quick: true, SavesCheckpoints: true}, singles+" probe", check.Pass, "ok jobs")
	e.expect(t, Options{Continue: true, SavesCheckpoints: true}, "baseline "+afterError[0]+" "+pair, check.Fail, "FAIL jobs [a] ×1")
}

// After a crash, the sweep can get a delay but no second crash. That must still come after the error.
func TestAKnownPairHidesNoOther(t *testing.T) {
	e := newScripted(t, "[service-error, crash, delay]", oneCommand, outcomes{pair: "[b]"})
	e.sweepsAfter = []string{"after-call", afterError[0]}
	e.accepts("[a]", "plain-hold: w, at update jobs of jobs.state → swept; after "+afterCall)
	e.command(Options{}).Run(t.Context(), e.scenario)
	if !slices.Contains(e.ran, pair) || !slices.Contains(e.ran, "after-call+delay-before-write") {
		t.Errorf("the runs are %q", e.ran)
	}
}
