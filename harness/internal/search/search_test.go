package search

import (
	"cmp"
	"errors"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"lostreply/harness/check"
	"lostreply/harness/internal/report"
	"lostreply/harness/internal/runner/step"
)

// The runs of a search for crashes, and the names of its faults in a .known file.
const (
	quickRuns = "baseline after-call after-write"
	allRuns   = quickRuns + " before-write before-call"

	afterCall   = "crash-after-call: w, at POST /send of push"
	beforeCall  = "crash-before-call: w, at POST /send of push"
	beforeWrite = "crash-before-commit: w, at update jobs of jobs.state → sent_w"

	cutShort = "INCONCLUSIVE the search was cut short"
)

func TestRunsAndVerdictOfASearch(t *testing.T) {
	const notInjected = "ok jobs; INCONCLUSIVE 1 of 4 faults could not be injected in 3 attempts"
	const thrice = "baseline after-call after-call after-call after-write before-write before-call"
	for name, row := range map[string]struct {
		faults   string // crash, if empty
		outcomes outcomes
		known    []string // the faults under which [a] is accepted
		options  Options
		runs     string
		verdict  check.Verdict
		lines    string
	}{
		"all pass":                  {runs: allRuns + " probe", verdict: check.Pass, lines: "ok jobs"},
		"the last fault fails":      {outcomes: outcomes{"before-call": "[a]"}, runs: allRuns, verdict: check.Fail, lines: "FAIL jobs [a] ×1"},
		"a fault is inconclusive":   {outcomes: outcomes{"after-call": "trouble ok"}, runs: allRuns + " probe", lines: "ok jobs; INCONCLUSIVE trouble ×1"},
		"the baseline fails":        {outcomes: outcomes{"baseline": "[a] ok"}, runs: "baseline", verdict: check.Fail, lines: "FAIL jobs [a]"},
		"it is inconclusive":        {outcomes: outcomes{"baseline": "trouble ok"}, runs: "baseline", lines: "INCONCLUSIVE trouble"},
		"it fails as is known":      {outcomes: outcomes{"baseline": "[a]", "after-call": "[a]", "before-call": "[b]"}, known: []string{"without a fault"}, runs: allRuns, verdict: check.Fail, lines: "known jobs [a]; FAIL jobs [b] ×1"},
		"a third attempt passes":    {outcomes: outcomes{"after-call": "missed missed ok"}, runs: thrice + " probe", verdict: check.Pass, lines: "ok jobs"},
		"a third attempt fails":     {outcomes: outcomes{"after-call": "missed missed [a]"}, runs: thrice, verdict: check.Fail, lines: "FAIL jobs [a] ×1"},
		"there is no fourth":        {outcomes: outcomes{"after-call": "missed missed missed ok"}, runs: thrice + " probe", lines: notInjected},
		"a known failure":           {outcomes: outcomes{"after-call": "[a]"}, known: []string{afterCall}, runs: allRuns + " probe", verdict: check.Pass, lines: "ok jobs; known jobs [a] ×1"},
		"it hides no other fault":   {outcomes: outcomes{"after-call": "[a]", "before-call": "[a]"}, known: []string{afterCall}, runs: allRuns, verdict: check.Fail, lines: "known jobs [a] ×1; FAIL jobs [a] ×1"},
		"it is fixed":               {known: []string{afterCall}, runs: allRuns + " probe", verdict: check.Fail, lines: "ok jobs; FAIL this is fixed: jobs was [a]"},
		"--fail-fast":               {outcomes: outcomes{"after-write": "[a]"}, options: Options{FailFast: true}, runs: quickRuns, verdict: check.Fail, lines: "FAIL jobs [a] ×1"},
		"--fail-fast, known":        {outcomes: outcomes{"after-call": "[a]"}, known: []string{afterCall}, options: Options{FailFast: true}, runs: allRuns + " probe", verdict: check.Pass, lines: "ok jobs; known jobs [a] ×1"},
		"--quick":                   {outcomes: outcomes{"before-call": "[a]"}, options: Options{Quick: true}, runs: quickRuns + " probe", verdict: check.Pass, lines: "ok jobs"},
		"--quick has known faults":  {outcomes: outcomes{"before-call": "[b]"}, known: []string{beforeCall}, options: Options{Quick: true}, runs: quickRuns + " before-call", verdict: check.Fail, lines: "FAIL jobs [b] ×1"},
		"--only":                    {options: Options{Only: []string{"push"}}, runs: "baseline after-call before-call probe", verdict: check.Pass, lines: "ok jobs"},
		"--skip":                    {options: Options{Skip: []string{"push"}}, runs: "baseline after-write before-write probe", verdict: check.Pass, lines: "ok jobs"},
		"--only with a typo":        {options: Options{Only: []string{"psh"}}, runs: "baseline probe", lines: "ok jobs"},
		"--dry-run":                 {options: Options{DryRun: true}, runs: "baseline probe", lines: cutShort},
		"at with a typo":            {faults: "{only: crash, at: [push, psh]}", runs: "baseline after-call before-call probe", lines: "ok jobs; INCONCLUSIVE no injection point is at psh"},
		"not_at leaves nothing":     {faults: "{only: crash, not_at: w}", runs: "baseline probe", lines: "ok jobs; INCONCLUSIVE at and not_at exclude every fault"},
		"every with a typo":         {faults: "{only: crash, every: jbs}", runs: "baseline probe", lines: "ok jobs; INCONCLUSIVE every: the run has no statement, table, key, service or call jbs"},
		"a named kind has no point": {faults: "[crash, declined-payment]", runs: allRuns + " probe", lines: "ok jobs; INCONCLUSIVE the run has no injection point for the kind declined-payment"},
		"no fault at all":           {faults: "declined-payment", runs: "baseline probe", lines: "ok jobs; INCONCLUSIVE the run has no injection point for the kind declined-payment"},

		"exact timers cure a failure":    {outcomes: outcomes{"after-call": "ticks[a]", "before-call": "ticks[a]"}, runs: allRuns + " probe", verdict: check.Pass, lines: "ok jobs"},
		"a confirmed value spares them":  {outcomes: outcomes{"after-call": "[a]", "before-call": "ticks[a]"}, runs: allRuns, verdict: check.Fail, lines: "FAIL jobs [a] ×2"},
		"another value gets them":        {outcomes: outcomes{"after-call": "[a]", "before-call": "ticks[b]"}, runs: allRuns, verdict: check.Fail, lines: "FAIL jobs [a] ×1"},
		"a known value does not confirm": {outcomes: outcomes{"after-call": "[a]", "before-call": "ticks[a]"}, known: []string{afterCall}, runs: allRuns + " probe", verdict: check.Pass, lines: "ok jobs; known jobs [a] ×1"},
		"--quick spares a known failure": {outcomes: outcomes{"after-call": "ticks[a]"}, known: []string{afterCall}, options: Options{Quick: true}, runs: quickRuns + " probe", verdict: check.Pass, lines: "ok jobs; known jobs [a] ×1"},
	} {
		t.Run(name, func(t *testing.T) {
			e := newScripted(t, cmp.Or(row.faults, "crash"), oneCommand, row.outcomes)
			e.accepts("[a]", row.known...)
			e.expect(t, row.options, row.runs, row.verdict, row.lines)
		})
	}
}

func TestASkippedSearchRunsNothing(t *testing.T) {
	e := newScripted(t, "crash", oneCommand, nil)
	e.skipped = "no clock"
	if result := e.expect(t, Options{}, "", check.Inconclusive, ""); result.Skipped != e.skipped {
		t.Errorf("it is skipped for %q", result.Skipped)
	}
}

func TestFailFastStopsTheOtherScenarios(t *testing.T) {
	e := newScripted(t, "crash", oneCommand, outcomes{"after-call": "[a]"})
	r := e.command(Options{FailFast: true})
	r.Run(t.Context(), e.scenario)
	next := r.Run(t.Context(), e.scenario)
	if !next.IsStopped || next.Verdict != check.Inconclusive || len(e.ran) != 2 {
		t.Errorf("the next one has the verdict %v, after the runs %q", next.Verdict, e.ran)
	}
}

func TestTheProbeOfTheChecks(t *testing.T) {
	for name, row := range map[string]struct {
		outcome      string
		moment       step.Moment
		isSafetyOnly bool
		verdict      check.Verdict
		lines        string
		unchecked    int
	}{
		"they hold before any work": {moment: step.Moment{Holds: true, AllApply: true}, lines: "ok jobs; INCONCLUSIVE " + report.ChecksHoldAtOnce, unchecked: 1},
		"safety_only allows that":   {moment: step.Moment{Holds: true, AllApply: true}, isSafetyOnly: true, verdict: check.Pass, lines: "ok jobs"},
		"they miss a write":         {moment: step.Moment{Holds: true}, verdict: check.Pass, lines: "ok jobs", unchecked: 1},
		"its run fails nothing":     {outcome: "[a]", verdict: check.Pass, lines: "ok jobs"},
		"its run must complete":     {outcome: "trouble", lines: "ok jobs; INCONCLUSIVE the run that tests the checks did not complete"},
	} {
		t.Run(name, func(t *testing.T) {
			e := newScripted(t, "crash", oneCommand, outcomes{"probe": row.outcome})
			e.moment, e.scenario.SafetyOnly = row.moment, row.isSafetyOnly
			e.expect(t, Options{}, allRuns+" probe", row.verdict, row.lines)
			if len(e.state.Unchecked) != row.unchecked {
				t.Errorf("got %d unchecked effects, want %d", len(e.state.Unchecked), row.unchecked)
			}
		})
	}
}

func TestPlanningRuns(t *testing.T) {
	const (
		compensation = `{only: [crash, permanent-error], not_at: ["crash-before-commit: *", crash at push]}`
		race         = "concurrently: [run: {program: w}, run: {program: v}]"
		// The run "race" has the sides in the opposite order.
		firstOrder = "baseline race race-before-call race-before-write"
		swapped    = " race+race-before-call race+race-before-write"
	)
	for name, row := range map[string]struct {
		faults, steps string
		outcomes      outcomes
		runs          string
		verdict       check.Verdict
		lines         string
	}{
		"a compensation gets faults":     {compensation, oneCommand, outcomes{"permanent-error+after-write": "[a]"}, "baseline permanent-error after-write permanent-error+after-write", check.Fail, "FAIL jobs [a] ×1"},
		"its failure counts":             {compensation, oneCommand, outcomes{"permanent-error": "[a]"}, "baseline permanent-error after-write", check.Fail, "FAIL jobs [a] ×1"},
		"so does its lack of a verdict":  {compensation, oneCommand, outcomes{"permanent-error": "trouble"}, "baseline permanent-error after-write probe", check.Inconclusive, "ok jobs; INCONCLUSIVE trouble ×1"},
		"both orders of a race are held": {"race", race, nil, firstOrder + swapped + " probe", check.Pass, "ok jobs"},
		"the other order fails":          {"race", race, outcomes{"race": "[a]"}, firstOrder + swapped, check.Fail, "FAIL jobs [a] ×1"},
		"it has no verdict":              {"race", race, outcomes{"race": "trouble"}, firstOrder + " probe", check.Inconclusive, "ok jobs; INCONCLUSIVE trouble ×1"},
	} {
		t.Run(name, func(t *testing.T) {
			newScripted(t, row.faults, row.steps, row.outcomes).expect(t, Options{}, row.runs, row.verdict, row.lines)
		})
	}
}

func TestTimeCancelsARunAndNeverPasses(t *testing.T) {
	for name, row := range map[string]struct {
		faults   string
		outcomes outcomes
		runs     string
		verdict  check.Verdict
		lines    string
	}{
		"in the baseline":   {"crash", outcomes{"baseline": "hangs"}, "baseline", check.Inconclusive, "INCONCLUSIVE --time was over before the run without a fault had ended"},
		"in a planning run": {"[crash, permanent-error]", outcomes{"permanent-error": "hangs"}, "baseline permanent-error", check.Inconclusive, cutShort + " before all its faults were planned; " + cutShort},
		"in the last fault": {"crash", outcomes{"before-call": "hangs"}, allRuns, check.Inconclusive, cutShort},
		"in the probe":      {"crash", outcomes{"probe": "hangs"}, allRuns + " probe", check.Inconclusive, "ok jobs; INCONCLUSIVE the run that tests the checks did not complete"},
		"after a failure":   {"crash", outcomes{"after-call": "[a]", "after-write": "hangs"}, quickRuns, check.Fail, "FAIL jobs [a] ×1"},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				e := newScripted(t, row.faults, oneCommand, row.outcomes)
				e.expect(t, Options{Deadline: time.Now().Add(time.Minute)}, row.runs, row.verdict, row.lines)
			})
		})
	}
}

func TestContinue(t *testing.T) {
	first, again := Options{SavesCheckpoints: true}, Options{SavesCheckpoints: true, Continue: true}
	quick, failFast := first, first
	quick.Quick, failFast.FailFast = true, true
	for name, row := range map[string]struct {
		first    Options
		outcomes outcomes
		runs     string
		verdict  check.Verdict
		lines    string
	}{
		"it completes a quick search":      {quick, outcomes{"before-call": "[a]"}, "baseline before-write before-call", check.Fail, "FAIL jobs [a] ×1"},
		"it keeps a failure":               {failFast, outcomes{"after-write": "[a] ok"}, "baseline before-write before-call", check.Fail, "FAIL jobs [a] ×1"},
		"it repeats what has no verdict":   {first, outcomes{"after-write": "trouble ok"}, "baseline after-write probe", check.Pass, "ok jobs"},
		"it repeats what was not injected": {first, outcomes{"after-write": "missed missed missed [a]"}, "baseline after-write", check.Fail, "FAIL jobs [a] ×1"},
	} {
		t.Run(name, func(t *testing.T) {
			e := newScripted(t, "crash", oneCommand, row.outcomes)
			e.command(row.first).Run(t.Context(), e.scenario)
			if exists, err := e.command(again).Resume(t.Context(), e.scenario); !exists || err != nil {
				t.Fatalf("Resume returns %t, %v", exists, err)
			}
			e.expect(t, again, row.runs, row.verdict, row.lines)
		})
	}
}

func TestContinueRefusesAfterAChange(t *testing.T) {
	for want, change := range map[string]func(*scripted, *Options){
		"another build":      func(_ *scripted, o *Options) { o.Build = "other" },
		"s.yaml has been":    func(e *scripted, _ *Options) { e.scenario.Version = "other" },
		"the variable DEBUG": func(e *scripted, _ *Options) { e.changed = "the variable DEBUG" },
	} {
		e, options := newScripted(t, "crash", oneCommand, nil), Options{SavesCheckpoints: true}
		e.command(options).Run(t.Context(), e.scenario)
		change(e, &options)
		if _, err := e.command(options).Resume(t.Context(), e.scenario); !errors.Is(err, ErrChanged) || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want an error with %q", err, want)
		}
	}
}

func TestTheLastFailureRunsFirstAndAShownRunGetsExactTimers(t *testing.T) {
	e := newScripted(t, "crash", oneCommand, outcomes{"after-call": "ticks[a]", "before-call": "[a]"})
	e.expect(t, Options{}, allRuns, check.Fail, "FAIL jobs [a] ×1")
	// Now after-call is spared its exact timers at first, but its story would be the one that is shown.
	e.expect(t, Options{}, "baseline before-call after-call after-write before-write after-call before-call", check.Fail, "FAIL jobs [a] ×1")
}

func TestShardsRunEachFaultOnce(t *testing.T) {
	e := newScripted(t, "crash", oneCommand, outcomes{"before-write": "[a]", "before-call": "[b]"})
	e.accepts("[a]", beforeWrite)
	whole := e.command(Options{}).Run(t.Context(), e.scenario)
	var states []*State
	var ran []string
	for index := range 3 {
		e.command(Options{Shard: Shard{index + 1, 3}}).Run(t.Context(), e.scenario)
		states, ran = append(states, e.state), append(ran, e.ran[1:]...)
	}
	ran = slices.DeleteFunc(ran, func(name string) bool { return name == "probe" })
	if slices.Sort(ran); strings.Join(ran, " ") != "after-call after-write before-call before-write" {
		t.Errorf("the shards run %q", ran)
	}
	merged, err := Merge(states)
	if err != nil {
		t.Fatal(err)
	}
	const want = "known jobs [a] ×1; FAIL jobs [b] ×1"
	if got := brief(merged.Result()); got != want || brief(whole) != want {
		t.Errorf("the shards have %q and the whole has %q, want %q", got, brief(whole), want)
	}
	if _, err := Merge(states[:2]); !errors.Is(err, ErrShards) {
		t.Errorf("without the last shard: got %v", err)
	}
}

func TestAcceptRepeatsEachFailingFault(t *testing.T) {
	for name, row := range map[string]struct {
		outcomes outcomes
		runs     string
		refusal  string
	}{
		"it fails again":            {outcomes{"after-call": "[a]"}, "baseline after-call", ""},
		"it passes":                 {outcomes{"after-call": "[a] ok"}, "baseline after-call after-call", "holds in its repeat"},
		"it has no verdict":         {outcomes{"after-call": "[a] trouble"}, "baseline after-call after-call", "no verdict: trouble"},
		"the baseline fails by now": {outcomes{"after-call": "[a]", "baseline": "ok [b]"}, "baseline", "the run without a fault does not pass"},
		"the baseline has failed":   {outcomes{"baseline": "[a]"}, "baseline", ""},
	} {
		e := newScripted(t, "crash", oneCommand, row.outcomes)
		seen := e.command(Options{CanAccept: true}).Run(t.Context(), e.scenario).Known.Add
		got := e.command(Options{}).Repeat(t.Context(), e.scenario, seen, false)
		isRefused := row.refusal != ""
		if len(got.Add) != 1 || got.Add[0].IsRefused != isRefused || !strings.Contains(strings.Join(got.Refused, ""), row.refusal) {
			t.Errorf("%s: got %+v, want the refusal %q", name, got, row.refusal)
		}
		if runs := strings.Join(e.ran, " "); runs != row.runs {
			t.Errorf("%s: the runs are %q, want %q", name, runs, row.runs)
		}
	}
}
