package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"runtime"
	"strings"

	"golang.org/x/term"

	"lostreply/harness"
	"lostreply/harness/check"
	"lostreply/harness/clock"
	"lostreply/harness/database"
	"lostreply/harness/fixture"
	"lostreply/harness/report"
)

// runFlags are the flags of every command that runs scenarios.
type runFlags struct {
	Parallel    int    `help:"Run N scenarios at once. Default: two for each CPU core." placeholder:"N"`
	Variant     string `help:"Use this variant of the system: one from system.yaml, or from the mutations folder." placeholder:"NAME"`
	Keep        bool   `help:"Keep the databases running until Ctrl-C, and print how to connect. Works only in a terminal."`
	saveResults bool   // the results are saved
}

// runCommand runs scenarios and prints the results.
type runCommand struct {
	selection   `embed:""`
	runFlags    `embed:""`
	outputFlags `embed:""`
	Repeat      int  `help:"Run each scenario N times. Fail if the runs differ in a check's verdict, or in their named events." default:"1" placeholder:"N"`
	NoSkips     bool `help:"Exit with status 3 if a scenario is skipped."`
	Verbose     bool `short:"v" help:"Print every event, and each worker's output."`
}

// Run is called by the command line.
func (c *runCommand) Run(ctx context.Context) error {
	chosen, err := c.loadRepeated()
	if err != nil {
		return err
	}
	reporters, err := c.open(report.Options{Verbose: c.Verbose, Again: c.again()})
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
	end := report.End{
		Notes: c.notes(chosen, notRun, summary), NotRun: notRun, Took: clock.Since(started),
	}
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

// again makes the command that runs a scenario again.
func (c *runCommand) again() report.Again {
	again := c.runFlags.again()
	again.Repeat = c.Repeat
	return again
}

// again has the flags that all commands share.
func (f *runFlags) again() report.Again {
	return report.Again{
		Command: commandName(), Variant: f.Variant,
		Binaries: os.Getenv(database.DirectoryVariable),
	}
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

// runScenarios runs the scenarios, and calls onResult with each result. It returns the number of these calls.
func (f *runFlags) runScenarios(
	ctx context.Context, chosen selected, onResult func(report.Result),
) (reported int, err error) {
	parallel := f.Parallel
	if parallel == 0 {
		parallel = 2 * runtime.NumCPU()
	}
	shared, err := fixture.Open(fixture.Options{
		Variant: f.Variant, Parallel: parallel, KeepDatabases: f.Keep, SaveResults: f.saveResults,
		Log: func(line string) { fmt.Fprintln(os.Stderr, line) },
	})
	if err != nil {
		return 0, err
	}
	defer func() {
		closeErr := shared.Close(context.WithoutCancel(ctx))
		err = errors.Join(err, closeErr)
	}()
	if err := shared.Prepare(ctx, chosen.scenarios); err != nil {
		if ctx.Err() != nil {
			return 0, context.Canceled
		}
		return 0, err
	}
	view := &overview{total: len(chosen.scenarios)}
	reported = harness.RunScenarios(ctx, shared, chosen.scenarios, parallel, view.update, onResult)
	progress.show("")
	if f.Keep {
		waitForInterrupt(ctx, shared)
	}
	return reported, nil
}

// waitForInterrupt says how to connect to the databases, and waits for Ctrl-C, because the server ends with lostreply.
func waitForInterrupt(ctx context.Context, shared *fixture.Shared) {
	kept := shared.KeptDatabases()
	switch {
	case len(kept) == 0:
		fmt.Fprintln(os.Stderr, "--keep: there is no database to keep")
		return
	case os.Getenv("CI") != "" || !term.IsTerminal(int(os.Stdin.Fd())):
		fmt.Fprintln(os.Stderr, "--keep needs a terminal, to wait for Ctrl-C: the server stops when this "+
			"run ends")
		return
	}
	fmt.Fprintln(os.Stderr, "kept, until Ctrl-C:")
	for _, line := range kept {
		fmt.Fprintln(os.Stderr, "  "+line)
	}
	<-ctx.Done()
}

// saveResult writes a result as JSON, and its history as JSONL.
func saveResult(folder string, r report.Result) error {
	name := filepath.Join(folder, r.System, report.FileName(r.Scenario))
	if err := os.MkdirAll(filepath.Dir(name), 0o755); err != nil {
		return fmt.Errorf("save the result of %s: %w", r.Scenario, err)
	}
	data, err := json.MarshalIndent(r, "", "  ")
	if err != nil {
		return fmt.Errorf("save the result of %s: %w", r.Scenario, err)
	}
	var history strings.Builder
	encoder := json.NewEncoder(&history)
	for _, e := range r.History {
		if err := encoder.Encode(e); err != nil {
			return fmt.Errorf("save the history of %s: %w", r.Scenario, err)
		}
	}
	err = os.WriteFile(name+".json", append(data, '\n'), 0o644)
	return errors.Join(err, os.WriteFile(name+".history.jsonl", []byte(history.String()), 0o644))
}
