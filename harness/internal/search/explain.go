package search

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"lostreply/harness/history"
	"lostreply/harness/internal/faultkind"
	"lostreply/harness/internal/report"
	"lostreply/harness/internal/report/story"
	"lostreply/harness/internal/runner/timeline"
	"lostreply/harness/internal/search/plan"
	"lostreply/harness/scenario"
	"lostreply/harness/scenario/yaml"
)

// This file explains the runs that a result shows.

// shown returns the trials whose runs the result needs.
func (x *search) shown() []*Trial {
	if x.options.Fault != "" {
		return x.state.Trials
	}
	return x.state.shown()
}

// explainShown sets the explanation of each shown trial. It returns the run that stands for the whole search, with
// secrets in its history.
func (x *search) explainShown(ctx context.Context) report.Result {
	first := x.baseline
	if x.state.Header.Skipped != "" || x.options.DryRun && x.state.passesWithoutFault() {
		return first
	}
	if !x.state.passesWithoutFault() {
		told := x.storyOf(attempt{Result: x.baseline}, nil)
		first.Reproduction = &report.Reproduction{Story: told.Lines}
		if x.state.Baseline.Outcome == report.FaultFailed {
			x.state.Notes = append(x.notesOnClock(told, x.baseline.History), x.state.Notes...)
		}
		return first
	}
	for _, t := range x.shown() {
		run, isAtHand := x.runs[t]
		fault, isPlanned := x.planned[t]
		if !isAtHand && isPlanned && t.Explanation == nil && ctx.Err() == nil { // it ran before --continue, or was dropped
			release := x.limiter.Acquire()
			again, outcome := x.run(ctx, fault)
			release()
			hasSameShape := func(a, b Failure) bool {
				return a.Line == b.Line && a.Value.Shape(x.start) == b.Value.Shape(x.start)
			}
			run = again
			isAtHand = outcome.Outcome == t.Outcome && slices.EqualFunc(outcome.Failures, t.Failures, hasSameShape)
		}
		if !isAtHand {
			continue
		}
		told := x.storyOf(run, x.sourceLines(ctx, run))
		run.Reproduction = &report.Reproduction{Story: told.Lines, Scenario: x.print(run.Planned)}
		var cause report.Cause
		cause.SetStory(run.Reproduction.Story)
		t.Explanation = &Explanation{Story: cause.Story}
		for _, entry := range run.Entries {
			if entry.Kind == report.Note && !slices.ContainsFunc(x.baseline.Entries, entry.HasSameText) {
				t.Explanation.Notes = append(t.Explanation.Notes, x.secrets.Redact(entry.Text))
			}
		}
		if t.Outcome == report.FaultFailed && t.ShorterHold > 0 {
			t.Explanation.Notes = append(t.Explanation.Notes, sideGaveUp)
		}
		if t.Outcome == report.FaultFailed {
			t.Explanation.Notes = append(t.Explanation.Notes, x.notesOnClock(told, run.History)...)
		}
		t.Explanation.Recording = report.Record(run.Reproduction.Story, run.History.Final(x.secrets.Redact))
		if first.Reproduction == nil {
			first = run.Result
		}
	}
	return first
}

// sideGaveUp is the note for a failure in a run whose hold has caused a timeout.
const sideGaveUp = "a side gave up while the fault held an operation. That may explain an error response, but the " +
	"final state must still be right"

// skippedTimers is the note for unfinished work, which a timer might have completed.
const skippedTimers = "the clock has skipped some timers. If a rare one would finish this work, such as a daily cron job, " +
	"end the steps with an `advance` that covers it"

// longJob is the note for work that the clock's steps have reached even without a fault.
var longJob = fmt.Sprintf("the clock has moved in steps during this work. They make timers late, which can expire a lease or "+
	"a timeout if a job takes over %s, or sleeps many times without a write. If yours does, end the steps with an `advance` "+
	"that covers it, such as `advance: {by: 1h}`", yaml.DurationText(timeline.LongestWork))

// notesOnClock returns advice for a failure that skipped time may have caused.
func (x *search) notesOnClock(told story.Explanation, h history.History) []string {
	// A job may renew its lease without an event, as a Kafka consumer does. Then only its failure shows that it is too long.
	hasSteps := slices.ContainsFunc(told.Lines, func(l story.Line) bool { return l.ClockStep > 0 })
	if hasSteps && !x.state.passesWithoutFault() || plan.OutlastsSmallSteps(x.workload, x.baseline.History) {
		return []string{longJob}
	}
	if told.IsUnfinished && ranToTheEnd(h) {
		return []string{skippedTimers}
	}
	return nil
}

// ranToTheEnd reports whether a worker still ran at the horizon, so that it may have had timers.
func ranToTheEnd(h history.History) bool {
	exits := h.Where(func(op *history.Operation) bool { return op.Kind == history.Exit }).Operations
	return len(exits) > 0 && !strings.HasPrefix(exits[len(exits)-1].Verb, "exit ")
}

// print returns the text of a copy of the scenario that injects only one fault, after those that lead to it.
func (x *search) print(f plan.Planned) string {
	s := *x.scenario
	s.ID.Value += "-exact"
	s.Title += " (" + f.String() + ")"
	s.Variant, s.Matrix, s.Tags = yaml.Text{}, yaml.Map[[]yaml.Value]{}, nil
	// Beside transient, a named kind stays in a quick search.
	faults := scenario.Search{Only: scenario.Names{{Value: faultkind.Transient}}, Since: s.Faults.Since, Every: s.Faults.Every}
	faults.Lasting = s.Faults.Lasting
	for _, each := range f.WithEarlier() {
		faults.Only = append(faults.Only, yaml.Text{Value: each.Kind})
		faults.Points = append(faults.Points, yaml.Text{Value: each.Name().String()})
	}
	if faults.Names(faultkind.RedisDataLoss) {
		faults.Keys = s.Faults.Keys
	}
	s.Faults = &faults
	return scenario.Print(&s, x.secrets)
}
