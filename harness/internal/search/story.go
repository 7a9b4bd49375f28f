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
	"lostreply/harness/internal/runner/step"
	"lostreply/harness/internal/source"
	"lostreply/harness/scenario"
	"lostreply/harness/scenario/yaml"
)

// This file tells the story of a failing run: it finds what its failed checks read, and its source lines.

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
func (x *search) sourceLines(ctx context.Context, run attempt) source.Lines {
	if !x.canLocate.Load() || x.options.OnlyVerdicts || ctx.Err() != nil {
		return nil
	}
	locator, s := &source.Locator{}, x.scenarioOf(run.Steps())
	settleOf(s).NeedOf = func(check.Line) step.Need { return step.NoNeed }
	again := x.runOnce(ctx, s, runner.Hooks{
		KeepSecrets: true,
		Begin: func(fx *fixture.Fixture) {
			fx.Locator = locator
			fx.OnRequest(locator.Locate)
		},
	})
	h := run.History
	const locatedPolls = 20 // of one statement: a story folds the later ones, and each takes time
	empty := map[string]int{}
	lines, _ := locator.Result(again.History).Match(h, h.Where(func(op *history.Operation) bool {
		if op.Reply.Idle {
			empty[op.String()]++
		}
		return source.CanLocate(op) && (!op.Reply.Idle || empty[op.String()] <= locatedPolls)
	}).Operations)
	return lines
}

// storyOf explains a run, without secrets. The run without a fault has no Planned. known may be nil.
func (x *search) storyOf(run attempt, known source.Lines) story.Explanation {
	checks := items.Filter(x.expectations(), func(each scenario.Step) bool {
		return slices.ContainsFunc(run.Entries, func(e report.Entry) bool {
			return e.Line.Verdict == check.Fail && isOfAny(e, []scenario.Step{each})
		})
	})
	if len(checks) == 0 {
		checks = x.expectations()
	}
	f := story.Failure{Run: run.History.Final(x.secrets.Redact), Redact: x.secrets.Redact}
	names := x.namesIn(checks, f.Run)
	f.Reads = func(e history.Effect, column string) bool {
		return slices.ContainsFunc(names, func(c checkedNames) bool { return c.reads(e, column) })
	}
	f.Counts = func(op *history.Operation) bool {
		return slices.ContainsFunc(names, func(c checkedNames) bool { return c.counts(op) })
	}
	if x.state.passesWithoutFault() { // otherwise it is the run to explain, and its preparation may be the cause
		f.Baseline, f.Since = new(x.baseline.History.Final(x.secrets.Redact)), x.scenario.Faults.Since.Value
		if f.Step = x.secrets.Redact(run.StepText()); x.options.Fault == "" {
			f.AllChanges = "`show --fault " + run.ID() + "`"
		}
	}
	told := story.Explain(f)
	for i, line := range told.Lines {
		if found := known.Of(story.SendersOf(line, f.Run)...); found != nil {
			told.Lines[i].Location = history.Location{File: x.secrets.Redact(found.File), Line: found.Line}
		}
	}
	return told
}

// checkedNames has the identifiers in one check or invariant, and those in the queries of its facts, in lower case.
type checkedNames struct {
	own, ofFacts []string
	// kinds has the values that its facts select, by column: see kindsIn.
	kinds map[string][]string
}

var (
	// title matches the key of a check whose words are no names.
	title      = regexp.MustCompile(`\btitle: ("[^"]*"|'[^']*'|[^,}\n]*)`)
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

// namesIn returns the names in some checks, and in their invariants.
func (x *search) namesIn(checks []scenario.Step, h history.History) (all []checkedNames) {
	system := x.scenario.System
	add := func(value any) {
		names := checkedNames{own: identifiersIn(title.ReplaceAllString(yaml.Print(yaml.Encode(value)), ""))}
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
	return all
}

// counts guesses whether the check counts or reads a call to a service, or a request to a program.
func (c checkedNames) counts(op *history.Operation) bool {
	has := func(name string) bool { return slices.Contains(c.own, strings.ToLower(name)) }
	if op.IsInput() {
		return (has("requests") || has("attempts")) && !has("journal")
	}
	return op.Call != nil && (has(op.To) || has("calls"))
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
	words := strings.FieldsFunc(strings.NewReplacer(": ", " ", "::", " ").Replace(text), isSeparator)
	return items.Without(words, func(word string) bool { return word == "from" }) // the table of emails has such a column
}
