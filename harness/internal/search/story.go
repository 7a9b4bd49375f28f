package search

import (
	"context"
	"maps"
	"slices"
	"strings"
	"sync"

	"lostreply/harness/check"
	"lostreply/harness/history"
	"lostreply/harness/internal/planner"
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

func (x *search) baselineSteps() []scenario.Step { return plan.WorkloadOf(x.scenario).Baseline() }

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

// storyOf returns the timeline of a run, without secrets. known may be nil.
func (x *search) storyOf(run report.Result, known source.Lines) []story.Line {
	whole, h := run.History, run.History
	failed := slices.DeleteFunc(x.expectations(), func(each scenario.Step) bool {
		return !slices.ContainsFunc(run.Entries, func(e report.Entry) bool {
			return e.Line.Verdict == check.Fail && isOfAny(e, []scenario.Step{each})
		})
	})
	h.Effects = x.effectsReadBy(failed, whole)
	showsFailure := len(h.Effects) > 0
	if !showsFailure {
		h.Effects = x.effectsReadBy(x.expectations(), whole)
	}
	matters, seen := map[int]bool{}, map[string]int{}
	for _, e := range h.Effects {
		matters[e.Operation] = true
	}
	for _, each := range planner.ChangesOf(whole, planner.Heartbeats{}) {
		seen[each.Shape]++
		if _, isKnown := matters[each.ID]; !isKnown && each.Kind == history.Query && seen[each.Shape] > repeatsShown {
			matters[each.ID] = false
		}
	}
	h = h.Edit(func(op *history.Operation) {
		if isRelevant, isKnown := matters[op.ID]; isKnown && !isRelevant && op.Fault == "" {
			op.Request.Idle, op.Reply.Idle = true, true
		}
	})
	lines, events := story.Build(h.Final(x.secrets.Redact)), h.Events()
	for i, line := range lines {
		var saves, calls bool
		for _, sequence := range line.Events {
			op := events[sequence-1].Operation
			saves, calls = saves || matters[op.ID], calls || op.Call != nil && op.MayChange()
		}
		isHit := i+1 < len(lines) && lines[i+1].Fault && !line.TimePasses
		showsFault, showsDamage := line.Fault || isHit, line.Again || saves && showsFailure
		lines[i].Essential = showsFault || showsDamage
		lines[i].Needed = lines[i].Essential || saves || calls
		lines[i].Main = lines[i].Needed
		if found := known.Of(story.SendersOf(line, whole, h.Effects)...); found != nil {
			lines[i].Location = history.Location{File: x.secrets.Redact(found.File), Line: found.Line}
		}
	}
	for len(lines) > 0 && lines[len(lines)-1].TimePasses {
		lines = lines[:len(lines)-1]
	}
	return lines
}

// checkedNames has the identifiers in one check or invariant, and those in the queries of its facts, in lower case.
type checkedNames struct{ own, ofFacts []string }

// effectsReadBy returns the changes in h to the data that some checks seem to read.
func (x *search) effectsReadBy(checks []scenario.Step, h history.History) []history.Effect {
	system := x.scenario.System
	var all []checkedNames
	add := func(value any) {
		names := checkedNames{own: identifiersIn(yaml.Print(yaml.Encode(value)))}
		for _, fact := range system.Facts.Entries {
			if slices.Contains(names.own, strings.ToLower(fact.Name)) {
				_, query := system.QueryOf(fact.Value)
				names.ofFacts = append(names.ofFacts, identifiersIn(strings.Join(query, " "))...)
			}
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
// the check itself names columns of the row, the other columns of its facts don't count.
func (c checkedNames) reads(e history.Effect, column string) bool {
	isOwn := func(name string) bool { return slices.Contains(c.own, strings.ToLower(name)) }
	isOfFact := func(name string) bool { return slices.Contains(c.ofFacts, strings.ToLower(name)) }
	table := e.Object[strings.LastIndex(e.Object, ".")+1:]
	if !isOwn(table) && !isOfFact(table) {
		return false
	}
	row, _ := e.After.(map[string]any)
	namesColumns := slices.ContainsFunc(slices.Collect(maps.Keys(row)), isOwn)
	isReadByFact := isOfFact(column) || isOfFact("*")
	if column == "" || isOwn(column) {
		return true
	}
	return isReadByFact && !namesColumns
}

func identifiersIn(text string) []string {
	isSeparator := func(r rune) bool { return strings.ContainsRune(" \t\n,.;()[]{}'\"`=<>!", r) }
	text = strings.ReplaceAll(strings.ToLower(text), "count(*)", "")
	return strings.FieldsFunc(strings.ReplaceAll(text, ": ", " "), isSeparator)
}
