package selftest

import (
	"encoding/json"
	"fmt"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"lostreply/harness/history"
	"lostreply/harness/internal/report"
	"lostreply/harness/internal/runner"
)

// outputsOf returns all that is made from a result: its picture, its evidence, and each format.
func outputsOf(t *testing.T, r report.Result) map[string]string {
	t.Helper()
	outputs := map[string]string{"picture": r.Picture().SVG(), "evidence": string(report.Evidence(r))}
	for _, format := range report.Formats() {
		var out strings.Builder
		reporter := format.New(&out, report.Options{Verbose: true})
		reporter.Result(r)
		if err := reporter.Close(report.End{}); err != nil {
			t.Fatal(err)
		}
		outputs[format.Name] = out.String()
	}
	return outputs
}

func TestASavedHistoryTellsTheSameWithoutAServer(t *testing.T) {
	shared, s := private(t, "history", "twice.yaml")
	result := runner.RunScenario(t.Context(), shared, s, runner.Hooks{})
	saved, err := json.Marshal(result)
	if err != nil {
		t.Fatal(err)
	}
	var read report.Result
	if err := json.Unmarshal(saved, &read); err != nil {
		t.Fatal(err)
	}
	if difference := cmp.Diff(result.History, read.History); difference != "" {
		t.Errorf("history: -of the run +read back:\n%s", difference)
	}
	if difference := cmp.Diff(outputsOf(t, result), outputsOf(t, read)); difference != "" {
		t.Errorf("output: -of the run +read back:\n%s", difference)
	}

	var got []string
	for _, w := range read.History.Workers {
		got = append(got, fmt.Sprintf("%s starts after %d, ends by %s", w.WorkerID, w.After, w.Ending))
	}
	for _, op := range read.History.Operations {
		got = append(got, strings.TrimSpace(fmt.Sprintf("%s %q %q at %q, events %d and %d %s",
			op.WorkerID, op.Verb, op.Object, op.To, op.Request.Sequence, op.Reply.Sequence, op.Fault)))
	}
	for _, effect := range read.History.Effects {
		if effect.Kind == history.CallEffect {
			got = append(got,
				fmt.Sprintf("operation %d: %s %s %v", effect.Operation, effect.Place, effect.Object, effect.After))
		}
	}
	want := []string{
		"probe.1 starts after 0, ends by signal KILL",
		"probe.2 starts after 5, ends by exit 0",
		`probe.1 "insert" "letter" at "main", events 1 and 2`,
		`probe.1 "POST" "/send" at "push", events 3 and 4 kill`,
		`probe.1 "signal KILL" "" at "", events 0 and 5`,
		`probe.2 "insert" "letter" at "main", events 6 and 7`,
		`probe.2 "POST" "/send" at "push", events 8 and 9`,
		`probe.2 "POST" "/send" at "push", events 10 and 11`,
		`probe.2 "exit 0" "" at "", events 0 and 12`,
		"operation 2: push send map[fields:map[ref:a] method:POST path:/send]",
		"operation 5: push send map[fields:map[ref:a] method:POST path:/send]",
		"operation 6: push send map[fields:map[ref:b] method:POST path:/send]",
	}
	if difference := cmp.Diff(want, got); difference != "" {
		t.Errorf("-want +got:\n%s", difference)
	}
}
