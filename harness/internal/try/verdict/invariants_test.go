package verdict

import (
	"testing"
	"time"

	"lostreply/harness/history"
)

func TestInvariants(t *testing.T) {
	t.Parallel()
	row := map[string]any{"seat": "12A"}
	booking := history.Effect{Place: "main", Kind: history.RowEffect, Object: "bookings", ID: "1", After: row}
	run := func(result history.Invariant) Observation {
		result.Name, result.Place = "seats (all)", "main"
		return Observation{Complete: true, History: history.History{
			Start: time.Unix(1e9, 0), Workers: []history.Worker{{}},
			Effects: []history.Effect{booking}, Invariants: []history.Invariant{result},
		}}
	}
	holds, unknown := run(history.Invariant{}), run(history.Invariant{Problem: "division by zero"})
	once, twice := run(history.Invariant{Violations: 1}), run(history.Invariant{Violations: 2})
	late, lucky := run(history.Invariant{Recovered: true}), holds
	late.TimedOut, lucky.TimedOut = true, true // so they differ from the first run by their time
	purged, deletion := late, booking
	deletion.Before, deletion.After, deletion.Transaction = row, nil, 1
	purged.History.Effects = []history.Effect{booking, deletion}
	refused := once
	refused.Problem = "a scripted response was not used"
	known := map[string]Acceptance{"old": {After: map[string][]string{"no fault": {"seats (all): violated"}}}}

	for name, c := range map[string]struct {
		baseline, refusal, fault, repeat Observation
		known                            map[string]Acceptance
		want                             Status
	}{
		"holds":                     {baseline: holds, fault: holds, want: Passed},
		"after a fault":             {baseline: holds, fault: once, repeat: once, want: Failed},
		"in every run":              {baseline: once, fault: once, repeat: once, want: Failed},
		"only in a calibration run": {baseline: holds, refusal: once, fault: holds, repeat: refused, want: Failed},
		"not evaluated":             {baseline: holds, fault: unknown, want: Inconclusive},
		"repeat not evaluated":      {baseline: holds, fault: once, repeat: unknown, want: Inconclusive},
		"finished later":            {baseline: holds, fault: once, repeat: late, want: Passed},
		"not reproduced":            {baseline: holds, fault: once, repeat: lucky, want: Inconclusive},
		"purged later":              {baseline: holds, fault: once, repeat: purged, want: Failed},
		"accepted":                  {baseline: once, fault: once, known: known, want: Passed},
		"more rows than accepted":   {baseline: twice, fault: once, repeat: twice, known: known, want: Failed},
		"accepted without a fault":  {baseline: holds, fault: once, repeat: once, known: known, want: Failed},
	} {
		input := Input{
			Faults: []Fault{{Key: "a", Kind: "killed"}, {Key: "b", Kind: "killed"}},
			Runs:   map[string]Observation{"a": c.fault, "b": c.fault}, Known: c.known,
		}
		e := &input.Calibration
		e.Baseline, e.Later, e.Refusal = c.baseline.History, c.baseline.History, c.refusal.History
		cache := &Cache{}
		v := Decide(input, cache)
		for ; len(v.RunRequests()) > 0; v = Decide(input, cache) {
			input.Runs[v.RunRequests()[0].Key] = c.repeat
		}
		if v.Status() != c.want || len(v.Findings()) > 1 || Decide(input, nil).Status() != c.want {
			t.Errorf("%s: %s with %d findings and the doubts %q, want %s",
				name, statusNames[v.Status()], len(v.Findings()), v.InconclusiveReasons(), statusNames[c.want])
		}
	}
}

func TestInvariantsAreNotMerged(t *testing.T) {
	t.Parallel()
	if IsSameFinding(Cause{Invariant: "a"}, Cause{Invariant: "b"}, nil, nil) {
		t.Error("the violations of two invariants are one finding")
	}
}
