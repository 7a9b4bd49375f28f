package main

import (
	"context"
	"errors"
	"fmt"
	"os"

	"lostreply/harness/check"
	"lostreply/harness/clock"
	"lostreply/harness/report"
)

// runCommand runs scenarios and prints the results.
type runCommand struct {
	selection   `embed:""`
	runFlags    `embed:""`
	outputFlags `embed:""`
	Repeat      int  `help:"Run each scenario N times. Fail if the runs differ in a check's verdict, or in their named events." default:"1" placeholder:"N"`
	NoSkips     bool `help:"Exit with status 3 if a scenario is skipped."`
	Verbose     bool `short:"v" help:"Print every event, and each worker's output."`
}

func (c *runCommand) Run(ctx context.Context) error {
	chosen, err := c.loadRepeated()
	if err != nil {
		return err
	}
	rerun := c.rerun()
	rerun.Repeat = c.Repeat
	reporters, err := c.open(report.Options{Verbose: c.Verbose, Rerun: rerun})
	if err != nil {
		return err
	}
	var summary check.Summary
	runs := &repeats{times: c.Repeat, show: func(r report.Result) {
		summary = summary.Plus(report.Count(r))
		progress.above(func() { reporters.addResult(r) })
	}}
	started := clock.Now()
	c.saveResults = c.Out != ""
	reported, err := c.runScenarios(ctx, chosen, runs.addResult)
	runs.flush()
	if errors.Is(err, context.Canceled) {
		err = nil
	}
	notRun := (len(chosen.scenarios) - reported) / c.Repeat
	end := report.End{Notes: c.notes(chosen, notRun, summary), NotRun: notRun, Took: clock.Since(started)}
	summary.NotRun = notRun
	if err != nil {
		end.Error = err.Error()
		fmt.Fprintln(os.Stderr, err)
	}
	if closeErr := reporters.close(end); closeErr != nil {
		fmt.Fprintln(os.Stderr, closeErr)
		err = errors.Join(err, closeErr)
	}
	if ctx.Err() != nil {
		return status(exitInterrupted)
	}
	return c.exitStatus(summary, err)
}

// allSkipped says why a run without an error is inconclusive.
const allSkipped = "inconclusive: every scenario was skipped, so nothing was tested"

// notes say what did not run.
func (c *runCommand) notes(chosen selected, notRun int, summary check.Summary) []string {
	var notes []string
	if summary == (check.Summary{Skipped: summary.Skipped}) && summary.Skipped > 0 && notRun == 0 {
		notes = append(notes, allSkipped)
	}
	if notRun > 0 {
		notes = append(notes, fmt.Sprintf("%d of %s did not run", notRun,
			pluralise(len(chosen.scenarios)/c.Repeat, "scenario")))
	}
	if len(chosen.leftOut) > 0 {
		notes = append(notes, fmt.Sprintf("%d left out (%s), tagged slow: to run them, give their path or --tag",
			len(chosen.leftOut), summariseNames(chosen.leftOut)))
	}
	return notes
}

// loadRepeated loads the scenarios, and repeats each as --repeat says.
func (c *runCommand) loadRepeated() (selected, error) {
	if c.Repeat < 1 {
		return selected{}, usageError{fmt.Errorf("--repeat %d: expected 1 or more", c.Repeat)}
	}
	chosen, err := c.load()
	if err == nil {
		err = c.applyVariant(&chosen)
	}
	chosen.scenarios = repeatEach(chosen.scenarios, c.Repeat)
	return chosen, err
}

func (c *runCommand) exitStatus(summary check.Summary, runErr error) error {
	switch {
	case summary.Failed > 0:
		return status(exitFailed)
	case runErr != nil, summary.Verdict() == check.Inconclusive, c.NoSkips && summary.Skipped > 0:
		return status(exitInconclusive)
	default:
		return nil
	}
}
