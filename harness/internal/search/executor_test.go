package search

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"lostreply/harness/check"
	"lostreply/harness/history"
	"lostreply/harness/internal/historytest"
	"lostreply/harness/internal/known"
	"lostreply/harness/internal/report"
	"lostreply/harness/internal/runner"
	"lostreply/harness/internal/runner/prepare"
	"lostreply/harness/internal/runner/step"
	"lostreply/harness/scenario"
)

// outcomes has the outcomes of successive runs by their name, of which the last one repeats. Any other run passes. The name of a
// restored run ends with a star.
//
//	ok        the check passes
//	[a]       it fails with that value
//	ticks[a]  it fails with that value, unless the run gets exact timers
//	missed    the fault's point does not come
//	trouble   the run is inconclusive
//	damaged   a restore has failed
//	forks     the check passes, and the worker forks
//	hangs     the run lasts until it is cancelled
type outcomes map[string]string

// scripted is an executor whose worker calls push.send, and then updates a job. It needs one run at a time.
type scripted struct {
	scenario *scenario.Scenario
	outcomes outcomes
	// moment is what the probe finds before each change.
	moment step.Moment
	// sweepsAfter has the names of the runs in which the worker also makes a write that the baseline lacks.
	sweepsAfter []string
	// skipped, changed and cache are the results of WhySkipped, WhatChanged and CacheDir.
	skipped, changed, cache string

	// ran has the names of the runs of the last command, and state the state of its search.
	ran   []string
	state *State
}

const oneCommand = "run: {program: w}"

func newScripted(t *testing.T, faults, steps string, o outcomes) *scripted {
	t.Helper()
	dir := t.TempDir()
	system, err := scenario.LoadDraft(dir, []byte(`
system: s
databases: {main: {}}
services: {push: {calls: {send: {post: /send}}}}
programs: {w: {command: [w]}, v: {command: [v]}}
facts: {jobs: {sql: select 1}}`))
	if err != nil {
		t.Fatal(err)
	}
	text := fmt.Sprintf("scenario: s\ntitle: t\nsystem: s\nfaults: %s\nsteps: [%s]\nexpect: [check: {fact: jobs, count: 1}]", faults, steps)
	s, err := scenario.LoadText(step.All(), filepath.Join(dir, "s.yaml"), []byte(text), system)
	if err != nil {
		t.Fatal(err)
	}
	return &scripted{scenario: s, outcomes: o, cache: dir}
}

// accepts adds a known failure for each of the faults.
func (e *scripted) accepts(value string, faults ...string) {
	for _, fault := range faults {
		e.scenario.Known = append(e.scenario.Known, known.Entry{Check: "jobs", Was: value, Fault: fault})
	}
}

// command returns the runner of a new command.
func (e *scripted) command(options Options) *Runner {
	e.ran, options.OnState = nil, func(s *State) { e.state = s }
	return newRunner(e, runner.NewLimiter(1, 1), options)
}

// expect runs the search, and compares the names of its runs and the brief of its result.
func (e *scripted) expect(t *testing.T, options Options, runs string, verdict check.Verdict, lines string) report.Result {
	t.Helper()
	result := e.command(options).Run(t.Context(), e.scenario)
	if got := strings.Join(e.ran, " "); got != runs {
		t.Errorf("the runs are\n%s, want\n%s", got, runs)
	}
	if result.Verdict != verdict || brief(result) != lines {
		t.Errorf("the result is\n%v: %s, want\n%v: %s", result.Verdict, brief(result), verdict, lines)
	}
	return result
}

// nameOfRun returns "baseline", or the faults of a run. A crash is named by its point, such as "after-call".
func nameOfRun(s *scenario.Scenario) string {
	var parts []string
	for _, each := range s.Steps {
		inject, isFault := each.Action.(*step.Inject)
		if !isFault || inject.Kind.Value == "" {
			continue
		}
		name := inject.Kind.Value
		if len(inject.Steps) > 0 && inject.Steps[0].Kind == "breakpoint" {
			held := inject.Steps[0].Action.(*step.Breakpoint)
			when := map[history.Phase]string{history.Request: "before", history.Reply: "after"}[history.Phase(held.Phase)]
			what := map[string]string{"push.send": "call", "update jobs": "write"}[held.Event.Value]
			name = strings.TrimPrefix(name+"-"+when+"-"+what, "crash-")
		}
		parts = append(parts, name)
	}
	return cmp.Or(strings.Join(slices.Compact(parts), "+"), "baseline")
}

func historyOf(s *scenario.Scenario, sweeps bool) history.History {
	b, isRejected := historytest.New(), false
	b.Seed("jobs", 1, historytest.Fields{"state": "new"})
	for _, each := range s.Steps {
		if inject, isFault := each.Action.(*step.Inject); isFault && inject.Kind.Value == "permanent-error" {
			isRejected = true
		}
		start := step.StartOf(each.Action)
		if start == nil {
			b.Step(each.Kind, "")
			continue
		}
		w := b.Start(start.Program.Value)
		if isRejected {
			w.FailedCall("push.send", "", nil, 400).Call.Rejected = true
			w.Update("jobs", 1, historytest.Fields{"state": "failed"})
		} else {
			w.Call("push.send", "", nil)
			w.Update("jobs", 1, historytest.Fields{"state": "sent_" + w.Worker})
		}
		if sweeps {
			w.Update("jobs", 1, historytest.Fields{"state": "swept"})
		}
		w.Exit(0)
	}
	return b.History()
}

func (e *scripted) run(ctx context.Context, s *scenario.Scenario, hooks runner.Hooks) report.Result {
	name := nameOfRun(s)
	if hooks.Starts.Starts == nil {
		return e.runAs(ctx, name, s)
	}
	if name += "*"; hooks.Starts.Records {
		name = "record"
	}
	hooks.Measured.Images.Workers = []string{"w"}
	switch e.outcomes[name] {
	case "damaged":
		hooks.Measured.Images.Damage = "damaged"
	case "forks":
		hooks.Measured.Lifecycle = map[string]int{"w forks": 1}
	}
	return e.runAs(ctx, name, s)
}

func (*scripted) NewStarts() (*prepare.Starts, error) { return new(prepare.Shared).NewStarts() }

func (e *scripted) runAs(ctx context.Context, name string, s *scenario.Scenario) report.Result {
	e.ran = append(e.ran, name)
	outcome, later, hasLater := strings.Cut(e.outcomes[name], " ")
	if hasLater {
		e.outcomes[name] = later
	}
	at := positionOf(step.ChecksIn(s.Expect)[0].At)
	entry := report.Entry{Kind: report.Check, At: at, Line: check.Line{Verdict: check.Pass, Title: "jobs"}}
	if outcome == "hangs" {
		<-ctx.Done()
	}
	switch value, needsTicks := strings.CutPrefix(outcome, "ticks"); {
	case ctx.Err() != nil, outcome == "trouble":
		entry = report.Entry{Kind: report.Inconclusive, Text: "trouble", Err: errors.New("trouble")}
	case outcome == "missed":
		entry = report.Entry{Kind: report.Inconclusive, Text: "missed", Err: runner.ErrNotInjected}
	case strings.HasPrefix(value, "["):
		line, settle := check.Line{Verdict: check.Fail, Title: "jobs", Actual: value, Value: value}, settleOf(s)
		settle.LacksTimers = settle.NeedOf != nil && settle.NeedOf(line) != step.ExactTimers
		if settle.LacksTimers || !needsTicks {
			entry.Line = line
		}
	}
	result := report.Result{Entries: []report.Entry{entry}, History: historyOf(s, slices.Contains(e.sweepsAfter, name))}
	result.Judge()
	return result
}

func (e *scripted) probe(ctx context.Context, s *scenario.Scenario, _ runner.Hooks, _, _ time.Duration) (report.Result, findings) {
	result := e.runAs(ctx, "probe", s)
	found := findings{before: map[int]step.Moment{}, edits: callEdits{isComplete: result.Verdict != check.Inconclusive}}
	for _, op := range result.History.Operations {
		found.before[op.ID] = e.moment
	}
	return result, found
}

func (e *scripted) WhySkipped(context.Context, *scenario.Scenario) (string, error) {
	return e.skipped, nil
}

func (*scripted) VariantOf(*scenario.Scenario) string { return "" }

func (e *scripted) CacheDir() string { return e.cache }

func (*scripted) StampOf(context.Context, *scenario.System) prepare.Stamp { return prepare.Stamp{} }

func (e *scripted) WhatChanged(context.Context, prepare.Stamp, *scenario.System) string {
	return e.changed
}
