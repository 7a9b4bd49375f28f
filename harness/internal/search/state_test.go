package search

import (
	"encoding/json"
	"fmt"
	"reflect"
	"strings"
	"testing"
	"time"

	"lostreply/harness/check"
	"lostreply/harness/internal/known"
	"lostreply/harness/internal/report"
)

// stateOf returns a search of one check. Each trial and each known entry is "KIND POINT RESULT", where the result is a
// failing value in brackets or an outcome. An entry with a ? after its value is flaky.
func stateOf(entries []string, trials ...string) *State {
	line := report.Entry{Kind: report.Check, At: "s.yaml:9", Line: check.Line{Verdict: check.Pass, Title: "orders"}}
	s := &State{
		Header: report.Result{Entries: []report.Entry{line}}, Checks: []string{line.At}, CanAccept: true,
		Baseline: Trial{Judgment: Judgment{Outcome: report.FaultPassed}},
	}
	for _, each := range entries {
		words := strings.Fields(each)
		was, isFlaky := strings.CutSuffix(words[2], "?")
		s.Known = append(s.Known, known.Entry{Check: "orders", Was: was, Fault: words[0] + ": " + words[1], IsFlaky: isFlaky})
	}
	for i, each := range trials {
		words := strings.SplitN(each, " ", 3)
		t := &Trial{ID: fmt.Sprint(i), Order: i, Kind: words[0], Text: words[1], Name: known.Fault{Row: words[0], Place: words[1]}, Names: []string{words[1]}}
		t.Judgment = runOf(words[2])
		s.Trials = append(s.Trials, t)
	}
	return s
}

// runOf returns a run with an outcome, or with a failing value in brackets.
func runOf(result string) Judgment {
	if !strings.HasPrefix(result, "[") {
		return Judgment{Outcome: report.FaultOutcome(result)}
	}
	entry := report.Entry{Kind: report.Check, At: "s.yaml:9", Line: check.Line{Verdict: check.Fail, Title: "orders", Actual: result}}
	failure := Failure{Line: LineID{0, "orders", 1}, Check: "orders", Value: known.Value{Text: result}, Entry: entry}
	return Judgment{Outcome: report.FaultFailed, Failures: []Failure{failure}}
}

// brief returns the lines of a result that have a verdict, with the number of their faults.
func brief(r report.Result) string {
	var lines []string
	for _, e := range r.Entries {
		text := strings.TrimSpace(e.Line.Word() + " " + e.Line.Title + e.Text + " " + e.Line.Actual)
		if e.Cause != nil {
			text += fmt.Sprint(" ×", e.Cause.Count)
		}
		if e.Kind == report.Check || e.Kind == report.Inconclusive {
			lines = append(lines, text)
		}
	}
	return strings.Join(lines, "; ")
}

func TestResult(t *testing.T) {
	one := []string{"crash p [a]"}
	both := []string{"crash p [a]", "pause p [a]"}
	narrowed, shard := stateOf(one, "crash p passed"), stateOf(one, "crash p passed")
	named := stateOf(nil, "crash p passed")
	variant, mended := stateOf(nil, "crash p [a]", "pause p not run"), stateOf(one, "crash p passed")
	variant.MustFail.Titles, mended.IsVariant = []string{"orders"}, true
	applies, never := stateOf(nil, "crash p passed", "crash q passed"), stateOf(nil, "crash p passed")
	for _, each := range []*Trial{&applies.Baseline, applies.Trials[0], &never.Baseline, never.Trials[0]} {
		each.Vacuous = []Vacuity{{LineID{0, "orders", 1}, "orders is empty"}}
	}
	elsewhere := stateOf(nil, "crash p passed")
	elsewhere.Header.Entries[0].Line.Title = "done: orders"
	elsewhere.Baseline.Vacuous = []Vacuity{{LineID{0, "done: orders", 1}, "orders is empty"}}
	elsewhere.Baseline.Alternatives, elsewhere.Trials[0].Alternatives = []string{"done"}, []string{"refused"}
	control, partOfControl := stateOf(nil, "crash p passed"), stateOf(nil, "crash p [a]")
	control.MustFail.Titles, partOfControl.MustFail.Titles, partOfControl.IsNarrowed = []string{"orders"}, []string{"other"}, true
	untested := stateOf(nil, "crash p passed", "redis-data-loss p impossible")
	untested.Selection.Only = []string{"transient", "redis-data-loss"}
	skipped := stateOf(one, "pause p passed")
	skipped.UnselectedKinds = []string{"crash"}
	narrowed.IsNarrowed, shard.Shard, named.Selection.Only = true, Shard{1, 2}, []string{"declined-payment"}
	for name, row := range map[string]struct {
		state *State
		want  string
	}{
		"holds":                {stateOf(nil, "crash p passed"), "ok orders"},
		"two values":           {stateOf(nil, "crash p [a]", "pause p [b]", "pause q [a]"), "FAIL orders [a] ×2; FAIL orders [b] ×1"},
		"known":                {stateOf(both, "crash p [a]", "pause p [a]"), "ok orders; known orders [a] ×2"},
		"another value":        {stateOf(one, "crash p [b]"), "FAIL orders [b] ×1"},
		"another point":        {stateOf(one, "crash p [a]", "crash q [a]"), "known orders [a] ×1; FAIL orders [a] ×1"},
		"another kind":         {stateOf(one, "crash p [a]", "pause p [a]"), "known orders [a] ×1; FAIL orders [a] ×1"},
		"renamed is not fixed": {stateOf(one, "crash q [a]"), "FAIL orders [a] ×1"},
		"partly fixed":         {stateOf(both, "crash p passed", "pause p [a]"), "ok orders; known orders [a] ×1"},
		"fixed":                {stateOf(both, "crash p passed"), "ok orders; FAIL this is fixed: orders was [a]"},
		"flaky":                {stateOf([]string{"crash p [a]?"}, "crash p passed"), "ok orders"},
		"missed is neither fixed nor passed": {
			stateOf(one, "crash q passed", "pause p passed", "crash p not injected"),
			"ok orders; INCONCLUSIVE 1 of 3 faults could not be injected in 3 attempts",
		},
		"impossible": {stateOf(nil, "crash p passed", "pause p impossible"), "ok orders"},
		"all are impossible": {
			stateOf(nil, "pause p impossible"), "ok orders; INCONCLUSIVE every fault is impossible, so none was injected",
		},
		"a variant fixes nothing":             {mended, "ok orders"},
		"skipped is not fixed":                {skipped, "ok orders"},
		"a variant is cut short":              {variant, "ok orders [a] ×1; INCONCLUSIVE the search was cut short"},
		"only one fault reaches it":           {applies, "ok orders"},
		"no run reaches it":                   {never, "INCONCLUSIVE orders"},
		"the other runs have another outcome": {elsewhere, "INCONCLUSIVE done: orders"},
		"narrowed":                            {narrowed, "ok orders"},
		"one shard":                           {shard, "ok orders"},
		"cut short": {
			stateOf(one, "crash p passed", "pause p not run"), "INCONCLUSIVE the search was cut short",
		},
		"cut short after a known failure": {
			stateOf(one, "crash p [a]", "pause p not run"), "known orders [a] ×1; INCONCLUSIVE the search was cut short",
		},
		"a control passes":    {control, "FAIL orders"},
		"a part of a control": {partOfControl, ""},
		"a named kind is impossible": {
			untested, "ok orders; INCONCLUSIVE every fault of the kind redis-data-loss is impossible, so it was not tested",
		},
		"a named kind has no point": {named, "ok orders; INCONCLUSIVE the run has no injection point for the kind declined-payment"},
	} {
		if got := brief(row.state.Result()); got != row.want {
			t.Errorf("%s:\n got %s\nwant %s", name, got, row.want)
		}
	}
}

func TestTheLineThatLeavesMissedFaultsOut(t *testing.T) {
	for _, row := range []struct{ only, missed, want string }{
		{"transient", "pause q", "faults: {only: [transient], not_at: [pause at q]}"},
		{"transient", "pause r", "faults: {only: [transient], not_at: [r]}"},
		{"transient", "slow-job q", "faults: {only: [transient], skip: [slow-job]}"},
		{"crash pause slow-job", "slow-job q", "faults: {only: [crash, pause]}"},
		{"transient", "race q", ""},
	} {
		s := stateOf(nil, "crash q passed", "pause p passed", row.missed+" not injected")
		s.Selection.Only = strings.Fields(row.only)
		got := ""
		if narrower, isLeft := s.selectionWithout(s.with(report.FaultNotInjected)); isLeft {
			got = narrower.String()
		}
		if got != row.want {
			t.Errorf("%s, without %s:\n got %s\nwant %s", row.only, row.missed, got, row.want)
		}
	}
}

func TestShardsMustCoverThePlanOfOneOfThem(t *testing.T) {
	for _, row := range []struct {
		plans        [2]string // only the group "both" is injected
		isConclusive bool
	}{{[2]string{"both", "both"}, true}, {[2]string{"both x", "both"}, true}, {[2]string{"both x", "both y"}, false}} {
		var shards []*State
		for i, plan := range row.plans {
			shard := stateOf(nil, "crash p passed")
			shard.Shard, shard.Groups, shard.Trials[0].Group = Shard{i + 1, 2}, strings.Fields(plan), "both"
			shards = append(shards, shard)
		}
		merged, err := Merge(shards)
		if err != nil {
			t.Fatal(err)
		}
		if got := brief(merged.Result()); strings.Contains(got, "INCONCLUSIVE no shard") == row.isConclusive {
			t.Errorf("with the plans %q: %s", row.plans, got)
		}
	}
}

func TestMergedShardsHaveTheResultOfTheWhole(t *testing.T) {
	entries := []string{"crash p [a]", "hang p [gone]"}
	whole := stateOf(entries, "crash p [a]", "crash q [b]", "pause p [b]", "pause q passed", "hang q [a]")
	var shards []*State
	for index := 3; index > 0; index-- {
		part := *whole
		part.Shard, part.Trials = Shard{index, 3}, nil
		for i := index - 1; i < len(whole.Trials); i += 3 {
			part.Trials = append(part.Trials, whole.Trials[i])
		}
		data, err := json.Marshal(part)
		if shards = append(shards, &State{}); err != nil || json.Unmarshal(data, shards[len(shards)-1]) != nil {
			t.Fatalf("a state can't be saved: %v", err)
		}
	}
	merged, err := Merge(shards)
	if err != nil {
		t.Fatal(err)
	}
	if got, want := merged.Result(), whole.Result(); !reflect.DeepEqual(got, want) {
		t.Errorf("got %s\nwant %s", brief(got), brief(want))
	}
	if _, err := Merge(shards[1:]); err == nil {
		t.Error("two of three shards were merged")
	}
	shards[0].Problems = []report.Entry{{Kind: report.Inconclusive, Text: "no such loop"}}
	if merged, _ := Merge(shards); !strings.Contains(brief(merged.Result()), "INCONCLUSIVE no such loop") {
		t.Errorf("the problem of the last shard was lost: %s", brief(merged.Result()))
	}
	shards[0].Problems = nil
	shards[2].Header.Skipped = "no clock"
	if merged, _ := Merge(shards); !strings.Contains(brief(merged.Result()), "INCONCLUSIVE shard 1") {
		t.Errorf("with a skipped shard: %s", brief(merged.Result()))
	}
	shards[0].Baseline.Outcome = report.FaultInconclusive
	if merged, _ := Merge(shards); merged.passesWithoutFault() {
		t.Error("the failed baseline of one shard was lost")
	}
}

func TestContinueKeepsEveryFailure(t *testing.T) {
	earlier := stateOf(nil, "race p [a]", "race q passed", "crash p passed", "crash q not injected", "pause p [b]")
	s := stateOf(nil, "race p passed", "race q [c]", "crash p not run", "crash q not run")
	saved := map[string]*Trial{"damaged": nil}
	for _, each := range earlier.Trials {
		saved[each.ID] = each
	}
	s.resume(saved)
	var got []report.FaultOutcome
	for _, each := range s.Trials {
		got = append(got, each.Outcome)
	}
	if want := "[failed failed passed not run failed]"; fmt.Sprint(got) != want {
		t.Errorf("got %v, want %s", got, want)
	}
}

func TestAKnownFailureHidesNoFurtherRun(t *testing.T) {
	s := stateOf([]string{"race p [known]"}, "race p not run")
	for _, c := range []struct{ first, further, want string }{
		{"[known]", "[known]", "failed [known]"},
		{"[known]", "passed", "failed [known]"},
		{"[known]", "[new]", "failed [new] [known] shows the further run"},
		{"[new]", "[other]", "failed [new] [other]"},
		{"[known]", "not run", "not run"},
		{"[new]", "not run", "failed [new]"},
	} {
		run, showsFurther := s.combine(s.Trials[0], runOf(c.first), runOf(c.further))
		got := string(run.Outcome)
		for _, f := range run.Failures {
			got += " " + f.Value.Text
		}
		if showsFurther {
			got += " shows the further run"
		}
		if got != c.want {
			t.Errorf("%s and then %s: got %q, want %q", c.first, c.further, got, c.want)
		}
	}
}

func TestWhichRunOfAFaultCounts(t *testing.T) {
	s := stateOf([]string{"race p [known]"}, "race p not run")
	// A run with + has had a timeout. The last run is the last attempt if it ends in a period.
	for _, c := range []struct{ runs, want string }{
		{"passed", "run 1: passed"},
		{"impossible", "run 1: impossible"},
		{"inconclusive", "run 1: inconclusive"},
		{"not run", "run 1: not run"},
		{"[new]", "run 1: failed [new]"},
		{"not injected", "again"},
		{"not injected, passed", "run 2: passed"},
		{"not injected, not injected.", "run 2: not injected"},
		{"not injected+, [new]", "run 2: failed [new]"},
		{"[new]+", "again"},
		{"[new]+.", "run 1: failed [new]"},
		{"[new]+, passed", "run 1: failed [new]"},
		{"[new]+, not run", "run 1: failed [new]"},
		{"[known]+, passed", "run 1: failed [known]"},
		{"[known]+, not injected+", "again"},
		{"[known]+, not injected+.", "run 1: failed [known]"},
		{"[known]+, not injected+, [new]", "run 3: failed [new] [known]"},
	} {
		var d decision
		shown := 0
		for i, text := range strings.Split(c.runs, ", ") {
			if i > 0 && !d.repeats {
				t.Errorf("%s: there is no run %d", c.runs, i+1)
			}
			last := runOf(strings.TrimRight(text, "+."))
			if strings.Contains(text, "+") {
				last.ShorterHold = time.Second
			}
			d = s.decide(s.Trials[0], d.outcome, last, !strings.HasSuffix(text, "."))
			if d.showsLast {
				shown = i + 1
			}
		}
		got := fmt.Sprintf("run %d: %s", shown, d.outcome.Outcome)
		for _, f := range d.outcome.Failures {
			got += " " + f.Value.Text
		}
		if d.repeats {
			got = "again"
		}
		if got != c.want {
			t.Errorf("%s: got %q, want %q", c.runs, got, c.want)
		}
	}
}

func TestContinueKeepsANewFailureBesideAKnownOne(t *testing.T) {
	s := stateOf([]string{"race p [known]"}, "race p [known]") // a reversed race always runs again
	s.resume(map[string]*Trial{"0": stateOf(nil, "race p [new]").Trials[0]})
	if got := s.outcomeOf(s.Trials[0]); got != report.FaultFailed {
		t.Errorf("the fault is %s, want failed", got)
	}
}

func TestASavedKnownFailureHidesNoLaterTrouble(t *testing.T) {
	for saved, want := range map[string]report.FaultOutcome{"[known]": report.FaultInconclusive, "[new]": report.FaultFailed} {
		s := stateOf([]string{"race p [known]"}, "race p inconclusive")
		s.resume(map[string]*Trial{"0": stateOf(nil, "race p "+saved).Trials[0]})
		if got := s.outcomeOf(s.Trials[0]); got != want {
			t.Errorf("after the saved failure %s, the fault is %s, want %s", saved, got, want)
		}
	}
}

func TestWhatAcceptChanges(t *testing.T) {
	entries := []string{"crash p [a]", "crash q [a]", "crash r [a]?", "crash gone [a]"}
	for name, row := range map[string]struct {
		trials     []string
		isNarrowed bool
		want       string
	}{
		"complete": {
			trials: []string{"crash p [b]", "crash q passed", "crash r passed", "pause p [b]"},
			want:   "+crash: p [b] +pause: p [b] -crash: p [a] -crash: q [a] -crash: gone [a]",
		},
		"narrowed":     {trials: []string{"crash q passed"}, isNarrowed: true, want: "-crash: q [a]"},
		"cut short":    {trials: []string{"crash p not run", "crash q [a]"}},
		"inconclusive": {trials: []string{"crash p inconclusive", "crash q not injected"}},
	} {
		s := stateOf(entries, row.trials...)
		s.IsNarrowed = row.isNarrowed
		var got []string
		for _, e := range s.changes().Add {
			got = append(got, "+"+e.Fault+" "+e.Was)
		}
		for _, e := range s.changes().Remove {
			got = append(got, "-"+e.Fault+" "+e.Was)
		}
		if strings.Join(got, " ") != row.want {
			t.Errorf("%s: got %s, want %s", name, got, row.want)
		}
	}
}

func TestStoriesGoToDifferentPointsFirst(t *testing.T) {
	var trials []string
	for i := range maxStories + 1 {
		trials = append(trials, fmt.Sprintf("crash p [%d]", i))
	}
	s := stateOf(nil, append(trials, "crash p [other]", "crash q [other]")...)
	if shown := s.shown(); len(shown) != maxStories || shown[len(shown)-1].Text != "q" {
		t.Errorf("the last of %d stories is at %s", len(shown), shown[len(shown)-1].Text)
	}
}

func TestResultListsWhatIsLeftOut(t *testing.T) {
	s := stateOf(nil, "crash excluded not run", "crash slow not run", "crash skipped not run", "crash joined passed")
	s.IsQuick, s.Trials[2].IsQuick = true, true
	s.Excluded, s.Unselected, s.Trials = s.Trials[:1], s.Trials[1:], s.Trials[3:]
	var got []string
	for _, f := range s.Result().Search.LeftOut {
		got = append(got, f.Point+" "+f.Why)
	}
	want := []string{"excluded by at or not_at", "slow by --quick", "skipped by --only, --skip or --shard"}
	if !reflect.DeepEqual(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestFailureTakesTheStoryThatAShardHasSaved(t *testing.T) {
	s := stateOf(nil, "crash p [a]", "crash q [a]")
	s.Trials[1].Explanation = &Explanation{Story: []string{"at q"}}
	if cause := s.Result().Entries[0].Cause; cause.Text != "q" || len(cause.Story) != 1 {
		t.Errorf("the failure shows the fault at %s, with the story %q", cause.Text, cause.Story)
	}
}

func TestASkippedControlStopsNothing(t *testing.T) {
	for _, isNarrowed := range []bool{false, true} {
		s := &State{IsNarrowed: isNarrowed}
		s.MustFail.Titles = []string{"listed"}
		if got := s.isUnexpected(&Trial{}, Failure{Line: LineID{Title: "other"}}); got == isNarrowed {
			t.Errorf("narrowed %t: the failure is unexpected: %t", isNarrowed, got)
		}
	}
}

func TestATimeoutIsNotBlamedOnASecondInstance(t *testing.T) {
	for hold, notes := range map[time.Duration]int{0: 1, time.Second: 0} {
		trial := &Trial{Names: []string{"call"}, Judgment: Judgment{AddedInstance: "web", ShorterHold: hold}}
		if got := new(State).causeOf([]*Trial{trial}, trial, false).Notes; len(got) != notes {
			t.Errorf("with a shorter hold of %s, the notes are %q", hold, got)
		}
	}
}

func TestAnEntryWithoutAFaultExcusesOnlyWhileTheBaselineFails(t *testing.T) {
	s := stateOf(nil, "crash p [a]")
	s.Known = []known.Entry{{Check: "orders", Was: "[a]", Fault: known.WithoutFault}}
	if got := s.outcomeOf(s.Trials[0]); got != report.FaultFailed {
		t.Errorf("although the baseline passes, the fault is %s", got)
	}
	s.Baseline.Judgment = runOf("[a]")
	if got := s.outcomeOf(s.Trials[0]); got != report.FaultKnown {
		t.Errorf("although the baseline fails alike, the fault is %s", got)
	}
}
