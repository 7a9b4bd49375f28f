package search

import (
	"context"
	"time"

	"lostreply/harness/internal/report"
	"lostreply/harness/internal/runner"
	"lostreply/harness/internal/runner/fixture"
	"lostreply/harness/internal/runner/prepare"
	"lostreply/harness/internal/runner/step"
	"lostreply/harness/scenario"
)

// executor is all that a Runner needs of servers and processes, so a test can script the outcome of each run.
type executor interface {
	// run is runner.RunScenario.
	run(ctx context.Context, s *scenario.Scenario, hooks runner.Hooks) report.Result
	// probe is run with a step.Probe between two times of that run.
	probe(ctx context.Context, s *scenario.Scenario, hooks runner.Hooks, from, to time.Duration) (report.Result, findings)

	// These are methods of prepare.Shared.
	WhySkipped(context.Context, *scenario.Scenario) (string, error)
	VariantOf(*scenario.Scenario) string
	CacheDir() string
	NewStarts() (*prepare.Starts, error)
	StampOf(context.Context, *scenario.System) prepare.Stamp
	WhatChanged(context.Context, prepare.Stamp, *scenario.System) string
}

// machine is the executor that runs the real programs.
type machine struct{ *prepare.Shared }

func (m machine) run(ctx context.Context, s *scenario.Scenario, hooks runner.Hooks) report.Result {
	return runner.RunScenario(ctx, m.Shared, s, hooks)
}

func (m machine) probe(
	ctx context.Context, s *scenario.Scenario, hooks runner.Hooks, from, to time.Duration,
) (report.Result, findings) {
	var probe *step.Probe
	var found findings
	hooks.Begin = func(fx *fixture.Fixture) { probe = step.NewProbe(ctx, fx, from, to) }
	hooks.End = func(ctx context.Context, fx *fixture.Fixture) error {
		found.edits = editCalls(ctx, probe, fx.History(), fx.System())
		return nil
	}
	result := m.run(ctx, s, hooks)
	if found.edits.isComplete {
		found.before, found.comparesResponses = probe.Before, probe.ComparesResponses()
	}
	return result, found
}
