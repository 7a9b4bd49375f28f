package verdict

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"lostreply/harness/history"
	"lostreply/harness/internal/oracle"
	"lostreply/harness/internal/oracle/compare"
	"lostreply/harness/internal/planner"
	"lostreply/harness/internal/try/plan"
)

// This file prevents a pass when no run differs from the baseline, but the runs could not have exposed a bug.

// Invented returns one line for each read whose response a fake service made up. The line tells the user how to stub
// the real response.
func (v Verdict) Invented() []string { return slices.Clone(v.invented) }

// addInventedReads records each read whose response a fake service made up, and asks the user whether that response
// matters. A made-up "already processed" can make a program skip its work in every run. Only the answer "no" closes the
// question; after "yes", the user must stub a real response.
func (d *decider) addInventedReads(v *Verdict) {
	isAsked := map[string]bool{}
	for _, o := range v.outcomes {
		guesses := o.Guesses
		if o.Fault.Judged.RunKind == oracle.BaselineOnly {
			guesses = d.Guesses
		}
		for _, read := range guesses {
			if line := read.Server + ": " + read.remedy(); !slices.Contains(v.invented, line) {
				v.invented = append(v.invented, line)
			}
			name := read.nameIn(o.History) + oracle.InventedAspect
			if role := d.model.Known.Of("", name); role != compare.Ignore && !isAsked[name] {
				v.questions, isAsked[name] = append(v.questions, read.question(name, role, o)), true
			}
		}
	}
}

func (g InventedRead) question(name string, role compare.Role, o Outcome) Question {
	anomaly := oracle.Anomaly{Kind: oracle.Wrong, Name: name, Subject: strings.TrimSuffix(name, oracle.InventedAspect)}
	detail := oracle.InventedResponse{Server: g.Server, Request: g.Label}
	if role != "" {
		detail.Remedy = g.remedy()
	}
	anomaly.Detail = detail
	return Question{
		Name:     plan.NameFrom(name, "-"),
		Cause:    Cause{Route: name}, // unique, so that the question is never merged with another
		Subjects: []oracle.Anomaly{anomaly.AsQuestion(oracle.AboutInvented)},
		Run:      o,
	}
}

func (g InventedRead) remedy() string {
	return "--answer '" + g.Label + "={…}'"
}

// nameIn returns the name of the read in h, such as "rates.latest". A read that system.yaml does not list is named
// after its path.
func (g InventedRead) nameIn(h history.History) string {
	service, name := g.Server, ""
	for _, op := range h.Operations {
		if op.Call == nil || op.Server != g.Server {
			continue
		}
		if service = op.To; planner.LabelOf(op) == g.Label {
			name = op.Call.Name
			break
		}
	}
	return service + "." + cmp.Or(name, plan.NameFrom(g.Label, "_"))
}

// blindSpots returns reasons why the verdict is inconclusive although no run differs: a store holds results but no
// fault can be injected into its writes, or missing work was tolerated only because the run used the real clock.
func (d *decider) blindSpots(outcomes []Outcome) []InconclusiveResult {
	ofStores, _ := cached(d, "stores without faults", d.storesWithoutFaults)
	var doubts []InconclusiveResult
	for _, reason := range ofStores {
		doubts = append(doubts, InconclusiveResult{Reason: reason})
	}
	for _, o := range outcomes {
		if o.NeedsVirtualClock {
			const reason = "work is missing, and on the real clock no day can pass to show " +
				"whether it is lost. Use the virtual clock; `lostreply doctor` says what that needs"
			doubts = append(doubts, InconclusiveResult{o.Fault.Title, reason})
		}
	}
	return doubts
}

func (d *decider) storesWithoutFaults() (doubts []string) {
	isChecked := map[string]bool{}
	for _, f := range d.model.BaselineState.Own() {
		isResult := func(field string) bool { return d.model.IsResult(f, field) }
		if !f.IsRecord() || isChecked[f.Place] || !slices.ContainsFunc(append(f.Changed(), compare.Whole), isResult) {
			continue
		}
		isChecked[f.Place] = true
		writes := d.model.Baseline.Where(func(op *history.Operation) bool { return op.To == f.Place && op.MayChange() })
		isOfJob := func(op *history.Operation) bool {
			return !d.Job.Heartbeats.Has(op) && !(op.Observed && op.Has(history.CommitName))
		}
		why := "your programs make the same writes without the job. Use a --job with distinctive values"
		if writes.Where(isOfJob).Any((*history.Operation).BypassesBreakpoints) {
			why = "lostreply did not see their commits. That needs the virtual clock (see `lostreply doctor`), and " +
				"SQLite's default file locking, without locking_mode = EXCLUSIVE"
		} else if len(writes.Operations) == 0 || writes.Any(isOfJob) {
			continue
		}
		const format = "%s: it holds results (%s), but no fault can be injected into its writes, as %s"
		doubts = append(doubts, fmt.Sprintf(format, writes.Operations[0].Server, f.Table(), why))
	}
	return doubts
}
