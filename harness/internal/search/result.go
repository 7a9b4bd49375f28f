package search

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"

	"lostreply/harness/check"
	"lostreply/harness/internal/items"
	"lostreply/harness/internal/report"
	"lostreply/harness/internal/runner"
	"lostreply/harness/internal/runner/step"
	"lostreply/harness/internal/search/plan"
	"lostreply/harness/scenario"
	"lostreply/harness/scenario/yaml"
)

// This file merges the results of a search's runs into one.

// newResult returns the result of the run without a fault, as that of the whole search.
func (x *search) newResult() report.Result {
	result := runner.NewResult(x.shared, x.scenario)
	result.History = x.baseline.History
	result.Entries = slices.Clone(x.baseline.Entries)
	result.Search = &report.Search{Horizon: x.scenario.HorizonOf(), Faults: []report.SearchedFault{}}
	return result
}

// resultOfBaseline returns the result of a search whose run without a fault did not pass.
func (x *search) resultOfBaseline() report.Result {
	result := x.newResult()
	text := fmt.Sprintf("none injected, as the steps must pass without a fault first; that run lasts %s",
		yaml.DurationText(result.Search.Horizon))
	result.Entries = append(result.Entries, report.Entry{Kind: report.Faults, Text: text})
	x.addNotes(&result, crashesIn(x.baseline.History)...)
	result.Reproduction = &report.Reproduction{
		Story: x.storyOf(x.baseline, nil), Scenario: x.print(x.baselineSteps(), "no fault"),
	}
	return result
}

// result returns the result of a search that has injected its faults.
func (x *search) result(ctx context.Context) report.Result {
	x.trials = slices.DeleteFunc(x.trials, func(t *trial) bool { return t.isImpossible })
	result := x.newResult()
	for _, t := range x.trials {
		fault := report.SearchedFault{Kind: t.Name, Text: t.String(), Outcome: t.outcome, Why: reasonOf(t)}
		for id := range t.failures {
			fault.Failed = append(fault.Failed, id.title)
		}
		slices.Sort(fault.Failed)
		result.Search.Faults = append(result.Search.Faults, fault)
	}
	shown := x.addFailures(&result)
	if inconclusive := x.with(report.FaultInconclusive); len(inconclusive) > 0 {
		t := inconclusive[0]
		entry := report.Entry{
			Kind:    report.Inconclusive,
			At:      t.problem.At,
			Text:    reasonOf(t),
			Context: t.problem.Context,
		}
		if t.problem.Kind == report.Check {
			entry.Context = check.Explain(t.problem.Line)
		}
		entry.Cause, shown[len(result.Entries)] = causeOf(inconclusive), t
		result.Entries = append(result.Entries, entry)
	}
	x.explain(ctx, &result, shown)
	result.Entries = append(result.Entries, x.gaps()...)
	if len(x.with(report.FaultNotRun)) > 0 { // the other checks may fail under a fault that did not run
		result.Entries = slices.DeleteFunc(result.Entries, func(e report.Entry) bool {
			return e.Kind == report.Check && e.Line.Verdict == check.Pass
		})
	}
	result.Entries = append(result.Entries, report.Entry{Kind: report.Faults, Text: x.count()})
	x.addNotes(&result, x.notes()...)
	return result
}

func (x *search) addNotes(result *report.Result, notes ...string) {
	for _, note := range notes {
		result.Entries = append(result.Entries, report.Entry{Kind: report.Note, Text: note})
	}
}

// with returns the trials that have one of the outcomes.
func (x *search) with(outcomes ...report.FaultOutcome) []*trial {
	return items.Filter(x.trials, func(t *trial) bool { return slices.Contains(outcomes, t.outcome) })
}

// addFailures replaces the entry of each check that a fault makes fail by its entry in the first such run. It returns
// those runs by the index of the entry.
func (x *search) addFailures(result *report.Result) map[int]*trial {
	ids, shown := checkIDs(result.Entries), map[int]*trial{}
	for _, t := range x.with(report.FaultFailed) {
		if t.result == nil { // an earlier run has failed each of its checks
			continue
		}
		for _, id := range checkIDs(t.result.Entries) {
			entry, hasFailed := t.failures[id]
			at := slices.Index(ids, id)
			if !hasFailed || shown[at] != nil {
				continue
			}
			if at < 0 {
				at = len(ids) // another part of `any`
				ids, result.Entries = append(ids, id), append(result.Entries, entry)
			}
			entry.Cause = causeOf(slices.DeleteFunc(x.with(report.FaultFailed), func(other *trial) bool {
				_, failsToo := other.failures[id]
				return !failsToo
			}))
			result.Entries[at], shown[at] = entry, t
		}
	}
	return shown
}

// causeOf describes the faults under which an entry does not pass.
func causeOf(trials []*trial) *report.Cause {
	cause := &report.Cause{Kind: trials[0].Name, Text: trials[0].String(), Count: len(trials)}
	for _, t := range trials {
		if !slices.Contains(cause.Kinds, t.Name) {
			cause.Kinds = append(cause.Kinds, t.Name)
		}
	}
	return cause
}

// reasonOf says why a fault was not injected, or why its run is inconclusive. It is empty for other outcomes.
func reasonOf(t *trial) string {
	if t.problem.Kind == report.Check {
		return t.problem.Line.Title
	}
	return t.problem.Text
}

// explain adds the story of its run to each entry in shown. The first of those runs stands for the whole search.
func (x *search) explain(ctx context.Context, result *report.Result, shown map[int]*trial) {
	stories := map[*trial]*report.Reproduction{}
	for _, at := range slices.Sorted(maps.Keys(shown)) {
		t := shown[at]
		if stories[t] == nil {
			stories[t] = &report.Reproduction{
				Story:    x.storyOf(*t.result, x.sourceLines(ctx, t)),
				Scenario: x.print(t.Steps(), t.String()),
			}
		}
		result.Entries[at].Cause.SetStory(stories[t].Story)
		result.Entries[at].Cause.IsPartial = len(x.with(report.FaultNotRun)) > 0
		for _, entry := range t.result.Entries {
			if entry.Kind == report.Note && !slices.ContainsFunc(x.baseline.Entries, entry.HasSameText) {
				result.Entries[at].Cause.Notes = append(result.Entries[at].Cause.Notes, entry.Text)
			}
		}
		if result.Reproduction == nil {
			result.Reproduction, result.History = stories[t], t.result.History
		}
	}
}

// print returns the text of an ordinary scenario with the given steps.
func (x *search) print(steps []scenario.Step, fault string) string {
	s := x.scenarioOf(steps)
	s.ID.Value += "-exact"
	s.Title += " (" + fault + ")"
	s.Variant, s.Matrix, s.Tags = yaml.Text{}, yaml.Map[[]yaml.Value]{}, nil
	return printedHeader + scenario.Print(s, x.secrets)
}

// printedHeader explains the steps that a search adds to those of the user.
const printedHeader = `# One run of a search. An inject step that begins with a breakpoint interrupts whichever step is running when its event
# comes, usually the one above it. The short waits keep the order of events the same in each run.
`

// gaps returns an inconclusive entry for each way in which the search has tested less than it says.
func (x *search) gaps() (entries []report.Entry) {
	faults := x.scenario.Faults
	add := func(text string, context ...string) {
		entry := report.Entry{Kind: report.Inconclusive, At: positionOf(faults.At), Text: text, Context: context}
		entries = append(entries, entry)
	}
	if len(x.with(report.FaultNotRun)) > 0 {
		if len(x.with(report.FaultFailed)) == 0 {
			add("the search was interrupted")
		}
		return entries
	}
	for _, kind := range scenario.FaultKinds() {
		own := items.Filter(x.trials, func(t *trial) bool { return t.Name == kind })
		isInjected := func(t *trial) bool { return t.outcome != report.FaultNotInjected }
		switch {
		case len(own) == 0 && faults.Names(kind):
			add("the run has no injection point for the kind "+kind,
				"remove it from faults, or add the steps that it needs: see docs/reference/FAULTS.md")
		case len(own) > 0 && !slices.ContainsFunc(own, isInjected):
			add("no fault of the kind "+kind+" could be injected",
				own[0].String(), reasonOf(own[0]), "to search without it, add it to faults: {skip: [...]}")
		}
	}
	for _, race := range plan.WorkloadOf(x.scenario).Races() {
		holdsSide := func(t *trial) bool { return t.Race() == race && t.outcome != report.FaultNotInjected }
		if !slices.ContainsFunc(x.trials, holdsSide) {
			add("no side of concurrently was held, so the race was not tested",
				"if their work comes more than 6s after them, set the scenario's `quiet` to wait longer")
			entries[len(entries)-1].At = positionOf(race)
		}
	}
	if len(x.trials) == 0 && len(entries) == 0 {
		add("the run has no injection point, so no fault was injected",
			"lostreply saw no write and no call of your programs. `lostreply show` prints what they did")
	}
	return entries
}

// count returns the line that counts the faults.
func (x *search) count() string {
	injected := x.with(report.FaultPassed, report.FaultFailed, report.FaultInconclusive)
	kinds := map[string]bool{}
	for _, t := range injected {
		kinds[t.Name] = true
	}
	text := fmt.Sprintf("%d injected, of %d kinds", len(injected), len(kinds))
	switch len(kinds) {
	case 0:
		text = "none injected"
	case 1:
		text = fmt.Sprintf("%d injected, of the kind %s", len(injected), injected[0].Name)
	}
	for _, outcome := range []report.FaultOutcome{
		report.FaultFailed, report.FaultInconclusive, report.FaultNotInjected, report.FaultNotRun,
	} {
		if count := len(x.with(outcome)); count > 0 {
			text += fmt.Sprintf("; %d %s", count, outcome)
		}
	}
	return text + "; each run lasts " + yaml.DurationText(x.scenario.HorizonOf()) + x.advanced()
}

// advanced returns the words that follow the horizon if the steps make a run longer than that.
func (x *search) advanced() string {
	movesClock := func(each scenario.Step) bool { return each.Kind == "advance" || each.Kind == "stripe" }
	if slices.ContainsFunc(x.scenario.Steps, movesClock) {
		return ", plus the time that its steps skip"
	}
	return ""
}

// notes says what the search has not covered.
func (x *search) notes() []string {
	const shown = 5
	notes := crashesIn(x.baseline.History)
	if lines := linesWithChecks(x.scenario.Steps); len(lines) > 0 {
		notes = append(notes,
			"what the steps check (line "+strings.Join(lines, ", ")+") judges only the run without a fault")
	}
	missed := x.with(report.FaultNotInjected)
	for _, t := range missed[:min(shown, len(missed))] {
		why, _, _ := strings.Cut(reasonOf(t), ";")
		notes = append(notes, "not injected: "+t.String()+" ("+why+")")
	}
	if len(missed) > shown {
		notes = append(notes, fmt.Sprintf("not injected: %d more, which -v lists", len(missed)-shown))
	}
	for _, line := range x.omitted {
		notes = append(notes, "omitted: "+line)
	}
	return notes
}

// linesWithChecks returns the line numbers of the steps that state an expectation.
func linesWithChecks(steps []scenario.Step) (lines []string) {
	for _, each := range steps {
		expects := false
		switch action := each.Action.(type) {
		case *step.Check, *step.Any:
			expects = true
		case *step.Run:
			expects = len(action.Prints) > 0 || action.Exit != 0
		case *step.Wait:
			expects = action.Exit != 0
		case *step.Send:
			expects = len(action.Replies)+len(action.Status) > 0
		case *step.Concurrently:
			lines = append(lines, linesWithChecks(action.Sides)...)
		}
		if expects {
			lines = append(lines, fmt.Sprint(each.At.Line))
		}
	}
	return slices.Compact(lines)
}
