package search

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"

	"lostreply/harness/history"
	"lostreply/harness/internal/faultkind"
	"lostreply/harness/internal/items"
	"lostreply/harness/internal/known"
	"lostreply/harness/internal/report"
	"lostreply/harness/internal/search/plan"
	"lostreply/harness/scenario/yaml"
)

// This file turns the plan of a search into its trials.

// plan adds the selected faults to the state, and returns those that have yet to run, in their order.
func (x *search) plan(ctx context.Context, workload *plan.Workload) (pending []*Trial) {
	pl := plan.New(workload, x.baseline.History)
	pl.MeasureWork()
	faults := pl.Faults()
	if x.describe(pl); len(x.state.Problems) > 0 {
		return nil
	}
	x.reportUnreachable(pl)
	x.repertoire = pl.Repertoire()
	looking, stopLooking := x.untilStopped(ctx)
	defer stopLooking()
	var all []plan.Planned
	runs, further := x.runReversals(looking, pl)
	for _, run := range runs {
		all = append(all, run.Planned)
	}
	faults = append(faults, further...)
	followed, pairs := x.follow(looking, x.firstsToPlan(faults), true)
	if x.lacksPlan = x.hasStopped(); x.lacksPlan {
		return nil
	}
	if ctx.Err() != nil {
		x.notePartialPlan()
	}
	all = append(all, plan.InTableOrder(append(faults, pairs...))...)
	trials := x.trialsOf(all, 0)
	x.state.followKnown(inPlanOrder(trials))
	x.state.markKnownAsQuick(inPlanOrder(trials))
	selected := x.selectFrom(all, trials)
	// What planning has shown counts at once, or --time and --continue could lose it.
	for _, run := range append(runs, followed...) {
		if slices.ContainsFunc(selected, func(f plan.Planned) bool { return f.ID() == run.ID() }) && !x.options.DryRun {
			t := trials[run.ID()]
			t.Judgment, x.runs[t] = run.Judgment, run.attempt
		}
	}
	return x.addTrials(selected, trials)
}

// describe notes what a plan leaves out, and reports the names in the scenario that it lacks.
func (x *search) describe(pl *plan.Plan) {
	if lines := linesWithChecks(x.scenario.Steps); len(lines) > 0 {
		x.state.Notes = append(x.state.Notes,
			"what the steps check (line "+strings.Join(lines, ", ")+") judges only the run without a fault")
	}
	for _, line := range pl.Omitted() {
		x.state.Omitted = append(x.state.Omitted, x.secrets.Redact(line))
		x.state.Notes = append(x.state.Notes, "omitted: "+x.secrets.Redact(line))
	}
	x.state.Notes = append(x.state.Notes, pl.NotesOnRaces()...)
	for _, name := range pl.UnknownLoops() {
		x.addProblem("every: the run has no statement, table, key, service or call " + name)
	}
	for _, pattern := range pl.UnknownKeys() {
		x.addProblem("keys: the run writes no key " + pattern)
	}
}

func (x *search) addProblem(text string, context ...string) {
	x.state.Problems = append(x.state.Problems,
		report.Entry{Kind: report.Inconclusive, At: x.state.At, Text: text, Context: context})
}

// notePartialPlan is for a cancelled planning run. The faults that follow it are missing, while --continue may have its pass.
func (x *search) notePartialPlan() {
	x.addProblem("the search was cut short before all its faults were planned")
}

// reportUnreachable makes the search inconclusive if a check may read something whose writes can get no fault.
func (x *search) reportUnreachable(pl *plan.Plan) {
	named := history.NamesIn(strings.Join(x.scenario.Source, "\n") + yaml.Print(yaml.Encode(x.scenario.System.Facts)))
	excluded := patternsOf(x.scenario.Faults.NotAt.Values())
	var gaps []string
	for _, place := range pl.Unreachable() {
		gaps = append(gaps, items.Filter(place.Data, func(data string) bool {
			return slices.Contains(named, data) && !slices.ContainsFunc(excluded, func(p pattern) bool { return p.match(data) })
		})...)
	}
	if gaps = slices.Compact(slices.Sorted(slices.Values(gaps))); len(gaps) > 0 {
		x.addProblem("the writes to "+strings.Join(gaps, ", ")+" get no fault, as they do not pass through lostreply",
			"to accept that, list them under not_at")
	}
}

// addTrials adds the trials of some faults to the state, with what --continue has of them. It returns those that have yet to run.
func (x *search) addTrials(faults []plan.Planned, trials map[string]*Trial) (pending []*Trial) {
	for _, f := range faults {
		t := trials[f.ID()]
		x.state.Trials, x.planned[t] = append(x.state.Trials, t), f
	}
	if kept := x.state.resume(x.checkpoint.Trials); kept > 0 {
		x.state.Notes = append(x.state.Notes, fmt.Sprintf("--continue has kept %d of these results, from a search that began at %s",
			kept, x.checkpoint.Began.Local().Format("2006-01-02 15:04 MST")))
	}
	for turn, i := range plan.RunOrder(faults) {
		t := trials[faults[i].ID()]
		if t.Turn = turn; t.Outcome == report.FaultNotRun {
			pending = append(pending, t)
		}
	}
	return pending
}

func inPlanOrder(trials map[string]*Trial) []*Trial {
	return slices.SortedFunc(maps.Values(trials), inOrder)
}

// trialsOf returns the trials of some faults by their IDs, with a Trial.Order from first on. Their names differ, since known
// failures refer to them.
func (x *search) trialsOf(all []plan.Planned, first int) map[string]*Trial {
	var trials []*Trial
	byID, texts := map[string]*Trial{}, map[string]int{}
	for i, f := range all {
		t := x.trialOf(f)
		t.Order, t.IsQuick = first+i, f.IsQuick()
		text := t.Kind + ": " + t.Text
		if texts[text]++; texts[text] > 1 {
			t.Text += fmt.Sprintf(" (%d)", texts[text])
		}
		byID[t.ID], trials = t, append(trials, t)
	}
	numberNames(trials)
	return byID
}

// numberNames appends a number to each name that an earlier trial has in the same spelling.
func numberNames(trials []*Trial) {
	type key struct {
		spelling int
		name     known.Fault
	}
	seen := map[key]int{}
	number := func(spelling int, name *known.Fault) {
		own := key{spelling, *name}
		if seen[own]++; seen[own] > 1 {
			name.Variation += fmt.Sprint("; ", seen[own])
		}
	}
	for _, t := range trials {
		number(-1, &t.Name)
		for i := range t.OtherNames {
			number(i, &t.OtherNames[i])
		}
	}
}

// trialOf returns the trial of a fault that has not run.
func (x *search) trialOf(f plan.Planned) *Trial {
	redacted := func(name known.Fault) known.Fault {
		for _, part := range []*string{&name.Program, &name.Place, &name.Variation} {
			*part = x.secrets.Redact(*part)
		}
		return name
	}
	t := &Trial{
		ID: f.ID(), Group: f.Group(), Kind: f.Kind, Target: f.To, Judgment: Judgment{Outcome: report.FaultNotRun},
		Text: x.secrets.Redact(f.String()), Site: x.secrets.Redact(f.Site()), Name: redacted(f.Name()),
	}
	for _, name := range f.OtherNames() {
		t.OtherNames = append(t.OtherNames, redacted(name))
	}
	for _, name := range f.Place.Names {
		t.Names = append(t.Names, x.secrets.Redact(name))
	}
	for _, name := range f.Place.Data {
		t.Data = append(t.Data, x.secrets.Redact(name))
	}
	for _, name := range f.Place.AllData() {
		t.AllData = append(t.AllData, x.secrets.Redact(name))
	}
	if race := f.Race(); race != (yaml.Position{}) {
		t.Race = positionOf(race)
	}
	return t
}

// runReversals runs each of plan.Plan.Reversals. It returns those runs, and the faults that they show.
func (x *search) runReversals(ctx context.Context, pl *plan.Plan) (runs []judged, further []plan.Planned) {
	if !x.options.flags().maySelect(faultkind.Race) {
		return nil, nil
	}
	for _, reversed := range pl.Reversals() {
		var run judged
		release := x.limiter.Acquire()
		run.attempt, run.Judgment = x.run(ctx, reversed.Reversal())
		release()
		if run.Outcome == report.FaultPassed || run.Outcome == report.FaultFailed {
			further = append(further, plan.New(reversed, reversed.WithoutInjection(run.History)).Faults()...)
		} else {
			x.state.Notes = append(x.state.Notes, "a race is not held with its sides swapped, as that order has no verdict")
		}
		runs = append(runs, run)
	}
	return runs, further
}
