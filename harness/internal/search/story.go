package search

import (
	"context"
	"maps"
	"regexp"
	"slices"
	"strings"
	"sync"

	"lostreply/harness/check"
	"lostreply/harness/history"
	"lostreply/harness/internal/items"
	"lostreply/harness/internal/report"
	"lostreply/harness/internal/report/story"
	"lostreply/harness/internal/runner"
	"lostreply/harness/internal/runner/fixture"
	"lostreply/harness/internal/search/plan"
	"lostreply/harness/internal/source"
	"lostreply/harness/scenario"
	"lostreply/harness/scenario/yaml"
)

// This file tells the story of a failing run: its fault, its calls, and its changes to the data that the checks read.

// watchLanguages sets x.canLocate. A command such as ./start does not reveal the runtime, so it inspects the processes
// at the first request of each kind.
func (x *search) watchLanguages(fx *fixture.Fixture) {
	var seen sync.Map
	fx.OnRequest(func(op *history.Operation) {
		if _, isOld := seen.LoadOrStore([3]string{op.Worker, op.To, op.Verb}, true); isOld {
			return
		}
		for _, w := range fx.Workers() {
			if slices.ContainsFunc(w.Executables(), source.Supports) {
				x.canLocate.Store(true)
			}
		}
	})
}

// sourceLines repeats a run with instrumented programs, and returns the source lines of its operations. That run judges
// nothing, as the instrumentation may change how a program behaves.
func (x *search) sourceLines(ctx context.Context, run faultRun) source.Lines {
	if !x.canLocate.Load() || x.options.OnlyVerdicts || ctx.Err() != nil {
		return nil
	}
	locator, s := &source.Locator{}, x.scenarioOf(run.Steps())
	settleOf(s).IgnoresChecks = true
	again := x.runOnce(ctx, s, runner.Hooks{
		KeepSecrets: true,
		Begin: func(fx *fixture.Fixture) {
			fx.Locator = locator
			fx.OnRequest(locator.Locate)
		},
	})
	h := run.History
	lines, _ := locator.Result(again.History).Match(h, h.Where(func(op *history.Operation) bool {
		return source.CanLocate(op) && !op.Reply.Idle
	}).Operations)
	return lines
}

// repeatsShown is how often a story shows a write that changes nothing that a check reads, such as a heartbeat.
const repeatsShown = 2

// failureIn returns the changes that the failed checks of a run read, with secrets, and whether work is left undone.
func (x *search) failureIn(run report.Result) story.Failure {
	checks := items.Filter(x.expectations(), func(each scenario.Step) bool {
		return slices.ContainsFunc(run.Entries, func(e report.Entry) bool {
			return e.Line.Verdict == check.Fail && isOfAny(e, []scenario.Step{each})
		})
	})
	h, baseline := run.History, x.baseline.History
	f := story.Failure{Checked: x.effectsReadBy(checks, h)}
	f.IsEvidence = len(f.Checked) > 0
	f.IsUnfinished = len(f.Checked) < len(x.effectsReadBy(checks, baseline)) ||
		!f.IsEvidence && acceptedCalls(h) < acceptedCalls(baseline)
	return f
}

// storyOf returns the timeline of a run, without secrets. known may be nil.
func (x *search) storyOf(run report.Result, known source.Lines) []story.Line {
	h, baseline, f := run.History, x.baseline.History, x.failureIn(run)
	if !f.IsEvidence {
		f.Checked = x.effectsReadBy(x.expectations(), h)
	}
	if x.state.passesWithoutFault() { // otherwise it is the run to explain, and its preparation may be the cause
		f.Baseline = baseline.Final(x.secrets.Redact)
		f.Since = h.Marked(x.scenario.Faults.Since.Value).After
	}
	checked := f.Checked
	f.Routine = routineOf(h, checked)
	f.Checked = history.History{Effects: checked}.Final(x.secrets.Redact).Effects
	lines := story.Explain(h.Final(x.secrets.Redact), f)
	for i, line := range lines {
		if found := known.Of(story.SendersOf(line, h, checked)...); found != nil {
			lines[i].Location = history.Location{File: x.secrets.Redact(found.File), Line: found.Line}
		}
	}
	return lines
}

func acceptedCalls(h history.History) int {
	return len(h.Where(func(op *history.Operation) bool {
		return op.Call != nil && op.Call.Accepted && !op.Call.Replayed
	}).Operations)
}

// routineOf returns the IDs of the writes that keep repeating, and change nothing that a check reads.
func routineOf(h history.History, checked []history.Effect) map[int]bool {
	routine, seen := map[int]bool{}, map[string]int{}
	for _, each := range plan.ChangesOf(h) {
		seen[each.Shape]++
		routine[each.ID] = each.Kind == history.Query && seen[each.Shape] > repeatsShown
	}
	for _, e := range checked {
		delete(routine, e.Operation)
	}
	return routine
}

// checkedNames has the identifiers in one check or invariant, and those in the queries of its facts, in lower case.
type checkedNames struct {
	own, ofFacts []string
	// kinds has the values that its facts select, by column: see kindsIn.
	kinds map[string][]string
}

var (
	equalsText = regexp.MustCompile(`(\w+)"?\s*=\s*'([^']*)'`)
	// widens matches SQL in which a row may count although it fails a comparison.
	widens = regexp.MustCompile(`(?i)\b(or|not|case|union|filter|join)\b|\(\s*select\b`)
)

// kindsIn returns the conditions of a query that select a kind of row, such as task = 'mail' in a table of jobs: those
// on a column that the run never updates.
func kindsIn(query string, h history.History) map[string][]string {
	kinds := map[string][]string{}
	if _, conditions, _ := strings.Cut(strings.Replace(query, "WHERE", "where", 1), "where"); !widens.MatchString(query) {
		for _, match := range equalsText.FindAllStringSubmatch(conditions, -1) {
			kinds[match[1]] = append(kinds[match[1]], match[2])
		}
	}
	for _, e := range h.Effects {
		before, _ := e.Before.(map[string]any)
		after, _ := e.After.(map[string]any)
		maps.DeleteFunc(kinds, func(column string, _ []string) bool {
			old, hadText := before[column].(string)
			return hadText && after != nil && after[column] != old
		})
	}
	return kinds
}

// effectsReadBy returns the changes in h to the data that some checks seem to read.
func (x *search) effectsReadBy(checks []scenario.Step, h history.History) []history.Effect {
	system := x.scenario.System
	var all []checkedNames
	add := func(value any) {
		names := checkedNames{own: identifiersIn(yaml.Print(yaml.Encode(value)))}
		var queries []string
		for _, fact := range system.Facts.Entries {
			if slices.Contains(names.own, strings.ToLower(fact.Name)) {
				_, query := system.QueryOf(fact.Value)
				queries = append(queries, strings.Join(query, " "))
			}
		}
		names.ofFacts = identifiersIn(strings.Join(queries, " "))
		if len(queries) == 1 { // another one may read the other kinds
			names.kinds = kindsIn(queries[0], h)
		}
		all = append(all, names)
	}
	for _, each := range checks {
		add(each)
		for _, invariant := range system.Invariants.Entries {
			if isCheckOf(invariant.Name, each) {
				add(invariant.Value)
			}
		}
	}
	return story.RelevantEffects(h, func(e history.Effect, column string) bool {
		return slices.ContainsFunc(all, func(c checkedNames) bool { return c.reads(e, column) })
	})
}

// reads guesses whether the check reads a column of a changed row. An empty column stands for the row's existence. If
// the check itself names columns of the row, the other columns of its facts count only if it selects them all.
func (c checkedNames) reads(e history.Effect, column string) bool {
	isOwn := func(name string) bool { return slices.Contains(c.own, strings.ToLower(name)) }
	isOfFact := func(name string) bool { return slices.Contains(c.ofFacts, strings.ToLower(name)) }
	table := e.Object[strings.LastIndex(e.Object, ".")+1:]
	if !isOwn(table) && !isOfFact(table) {
		return false
	}
	row, _ := e.After.(map[string]any)
	old, _ := e.Before.(map[string]any)
	for name, selected := range c.kinds {
		if kind, isText := textOf(name, row, old); isText && !slices.Contains(selected, kind) {
			return false
		}
	}
	namesColumns := slices.ContainsFunc(slices.Collect(maps.Keys(row)), isOwn)
	isReadByFact := isOfFact(column) || isOfFact("*")
	if column == "" || isOwn(column) {
		return true
	}
	return isReadByFact && (!namesColumns || isOwn("*"))
}

// textOf returns a column's value in the first row that has a text there.
func textOf(column string, rows ...map[string]any) (text string, isText bool) {
	for _, row := range rows {
		if text, isText = row[column].(string); isText {
			break
		}
	}
	return text, isText
}

func identifiersIn(text string) []string {
	isSeparator := func(r rune) bool { return strings.ContainsRune(" \t\n,.;()[]{}'\"`=<>!", r) }
	text = strings.ReplaceAll(strings.ToLower(text), "count(*)", "")
	return strings.FieldsFunc(strings.NewReplacer(": ", " ", "::", " ").Replace(text), isSeparator)
}
