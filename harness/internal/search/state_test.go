package search

import (
	"encoding/json"
	"fmt"
	"reflect"
	"strings"
	"testing"

	"lostreply/harness/check"
	"lostreply/harness/internal/report"
	"lostreply/harness/internal/runner/known"
)

// stateOf returns a search of one check. Each trial is "KIND POINT RESULT", where the result is a failing value in
// brackets or an outcome.
func stateOf(entries []known.Entry, trials ...string) *State {
	line := report.Entry{Kind: report.Check, At: "s.yaml:9", Line: check.Line{Verdict: check.Pass, Title: "orders"}}
	s := &State{
		Header: report.Result{Entries: []report.Entry{line}}, Checks: []known.Check{{At: line.At, Entries: entries}},
		FirstImplied: 1, Baseline: Trial{Run: Run{Outcome: report.FaultPassed}},
	}
	for i, each := range trials {
		words := strings.SplitN(each, " ", 3)
		t := &Trial{ID: fmt.Sprint(i), Order: i, Kind: words[0], Names: []string{words[1]}}
		if t.Outcome = report.FaultOutcome(words[2]); strings.HasPrefix(words[2], "[") {
			line.Line.Verdict, line.Line.Actual = check.Fail, words[2]
			t.Outcome, t.Failures = report.FaultFailed, []Failure{{LineID{0, "orders", 1}, words[2], line}}
		}
		s.Trials = append(s.Trials, t)
	}
	return s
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
	entry := known.Entry{Was: "[a]", Points: []string{"p"}, Lines: "line 12"}
	with := func(change func(*known.Entry)) []known.Entry {
		changed := entry
		change(&changed)
		return []known.Entry{changed}
	}
	one := []known.Entry{entry}
	narrowed, shard := stateOf(one, "killed p passed"), stateOf(one, "killed p passed")
	named := stateOf(nil, "killed p passed")
	excluded, variant := stateOf(one, "killed q passed"), stateOf(nil, "killed p [a]", "pause p not run")
	excluded.Excluded, variant.MustFail.Titles = stateOf(nil, "killed p not run").Trials, []string{"orders"}
	applies, never := stateOf(nil, "killed p passed", "killed q passed"), stateOf(nil, "killed p passed")
	for _, each := range []*Trial{&applies.Baseline, applies.Trials[0], &never.Baseline, never.Trials[0]} {
		each.Vacuous = []Vacuity{{LineID{0, "orders", 1}, "orders is empty"}}
	}
	elsewhere := stateOf(nil, "killed p passed")
	elsewhere.Header.Entries[0].Line.Title = "done: orders"
	elsewhere.Baseline.Vacuous = []Vacuity{{LineID{0, "done: orders", 1}, "orders is empty"}}
	elsewhere.Baseline.Alternatives, elsewhere.Trials[0].Alternatives = []string{"done"}, []string{"refused"}
	narrowed.IsNarrowed, shard.Shard, named.Selection.Only = true, Shard{1, 2}, []string{"declined"}
	for name, row := range map[string]struct {
		state *State
		want  string
	}{
		"holds":         {stateOf(nil, "killed p passed"), "ok orders"},
		"two values":    {stateOf(nil, "killed p [a]", "pause p [b]", "pause q [a]"), "FAIL orders [a] ×2; FAIL orders [b] ×1"},
		"known":         {stateOf(one, "killed p [a]", "pause p [a]"), "known orders [a] ×2"},
		"another value": {stateOf(one, "killed p [a]", "pause p [b]"), "FAIL orders [b] ×1; known orders [a] ×1"},
		"another point": {stateOf(one, "killed p [a]", "killed q [a]"), "FAIL orders [a] ×1; known orders [a] ×1"},
		"another kind": {
			stateOf(with(func(e *known.Entry) { e.Kinds = []string{"killed"} }), "killed p [a]", "pause p [a]"),
			"FAIL orders [a] ×1; known orders [a] ×1",
		},
		"any point": {
			stateOf(with(func(e *known.Entry) { e.Points = []string{"*"} }), "killed q [a]"), "known orders [a] ×1",
		},
		"no point covers no fault": {
			stateOf(with(func(e *known.Entry) { e.Points = nil }), "killed p [a]"),
			"FAIL orders [a] ×1; FAIL this matches no failure: correct or remove line 12",
		},
		"fixed": {stateOf(one, "killed p passed"), "ok orders; FAIL this is fixed: remove line 12"},
		"flaky": {stateOf(with(func(e *known.Entry) { e.IsFlaky = true }), "killed p passed"), "ok orders"},
		"missed is neither fixed nor passed": {
			stateOf(one, "killed q passed", "pause p passed", "killed p not injected"),
			"ok orders; INCONCLUSIVE 1 of 3 faults could not be injected in 3 attempts",
		},
		"impossible": {stateOf(nil, "killed p passed", "pause p impossible"), "ok orders"},
		"all are impossible": {
			stateOf(nil, "pause p impossible"), "ok orders; INCONCLUSIVE every fault is impossible, so none was injected",
		},
		"excluded is not fixed":               {excluded, "ok orders"},
		"a variant is cut short":              {variant, "ok orders [a] ×1; INCONCLUSIVE the search was cut short"},
		"only one fault reaches it":           {applies, "ok orders"},
		"no run reaches it":                   {never, "INCONCLUSIVE orders"},
		"the other runs have another outcome": {elsewhere, "INCONCLUSIVE done: orders"},
		"narrowed":                            {narrowed, "ok orders"},
		"one shard":                           {shard, "ok orders"},
		"cut short": {
			stateOf(one, "killed p passed", "pause p not run"), "INCONCLUSIVE the search was cut short",
		},
		"cut short after a known failure": {
			stateOf(one, "killed p [a]", "pause p not run"), "known orders [a] ×1; INCONCLUSIVE the search was cut short",
		},
		"a named kind has no point": {named, "ok orders; INCONCLUSIVE the run has no injection point for the kind declined"},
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
		{"transient", "slow q", "faults: {only: [transient], skip: [slow]}"},
		{"killed pause slow", "slow q", "faults: {only: [killed, pause]}"},
		{"transient", "race q", ""},
	} {
		s := stateOf(nil, "killed q passed", "pause p passed", row.missed+" not injected")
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
			shard := stateOf(nil, "killed p passed")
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
	entries := []known.Entry{{Was: "[a]", Points: []string{"p"}}, {Was: "[gone]", Points: []string{"p"}}}
	whole := stateOf(entries, "killed p [a]", "killed q [b]", "pause p [b]", "pause q passed", "hang q [a]")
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
	if merged, _ := Merge(shards); !strings.Contains(brief(merged.Result()), "×1; INCONCLUSIVE shard 1") {
		t.Errorf("with a skipped shard: %s", brief(merged.Result()))
	}
	shards[0].Baseline.Outcome = report.FaultInconclusive
	if merged, _ := Merge(shards); merged.passesWithoutFault() {
		t.Error("the failed baseline of one shard was lost")
	}
}

func TestContinueKeepsEveryFailure(t *testing.T) {
	earlier := stateOf(nil, "race p [a]", "race q passed", "killed p passed", "killed q not injected", "pause p [b]")
	s := stateOf(nil, "race p passed", "race q [c]", "killed p not run", "killed q not run")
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
