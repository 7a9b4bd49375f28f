package cli

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"lostreply/harness/check"
	"lostreply/harness/internal/report"
	"lostreply/harness/internal/report/trace"
	"lostreply/harness/internal/search"
)

// showCommand runs one scenario, and prints or draws what happened.
type showCommand struct {
	selection `embed:""`
	runFlags  `embed:""`
	Out       string `help:"Write a diagram of the run to this file, instead of printing the trace." placeholder:"FILE.svg" type:"path" xor:"form"`
	Scenario  bool   `help:"Print a copy of the search that injects only the fault of that run." xor:"form"`
	Fault     string `help:"Show the run of this fault of a search, whatever its outcome is. A failure prints its ID, and run -v lists all." placeholder:"ID"`
}

// Run exits with status 0 even if the scenario fails.
func (c *showCommand) Run(ctx context.Context) error {
	if c.Out != "" && !strings.EqualFold(filepath.Ext(c.Out), ".svg") {
		return usageError{fmt.Errorf("--out %s: expected FILE.svg. To save the text, redirect it", relative(c.Out))}
	}
	c.saveResults, c.searches = true, search.Options{FailFast: true, Fault: c.Fault}
	c.resolveNames()
	chosen, err := c.choose(c.selection)
	if err != nil {
		return err
	}
	if slices.ContainsFunc(chosen.scenarios, isOriginal) { // a negative control takes --variant or --run
		chosen.keep(isOriginal)
	}
	if len(chosen.scenarios) != 1 {
		return usageError{fmt.Errorf("show takes one scenario, but %d are selected: name one file, or use --run",
			len(chosen.scenarios))}
	}
	if s := chosen.scenarios[0]; c.Scenario && s.Faults == nil {
		return usageError{
			fmt.Errorf("--scenario is for a search, and %s has no key `faults`", s.File),
		}
	}
	if s := chosen.scenarios[0]; c.Fault != "" && s.Faults == nil {
		return usageError{fmt.Errorf("--fault is for a search, and %s has no key `faults`", s.File)}
	}
	chosen.scenarios[0].Day = dayOfLastRun(chosen.scenarios[0])
	var result report.Result
	if _, err := c.runScenarios(ctx, chosen, func(r report.Result) { result = r }); err != nil {
		return err
	}
	if result.Skipped == search.NothingSelected {
		return usageError{fmt.Errorf("%s has no fault %s, or the program has changed there: `run -v` lists the faults",
			result.Scenario, c.Fault)}
	} else if result.Skipped != "" {
		return fmt.Errorf("there is nothing to show: %s was skipped: %s", result.Scenario, result.Skipped)
	}
	if ctx.Err() != nil {
		return status(exitInterrupted)
	}
	if c.Scenario && (result.Reproduction == nil || result.Reproduction.Scenario == "") {
		return fmt.Errorf("%s has no fault to keep, as it passes or fails without one:\n%s",
			result.Scenario, strings.Join(report.ShortReport(result), "\n"))
	} else if c.Scenario {
		fmt.Print(result.Reproduction.Scenario)
		return nil
	}
	if h := result.History; len(h.Workers)+len(h.Operations)+len(h.Steps) == 0 {
		if result.Verdict != check.Pass {
			return fmt.Errorf("there is no run to show:\n%s", strings.Join(report.ShortReport(result), "\n"))
		}
		printf("%s passes, so there is no failing run to show\n", result.Scenario)
		return nil
	}
	if c.Out == "" {
		printf("CASE %s :: %s\n", result.Scenario, result.Title)
		printf("%s\n\n", strings.Join(trace.Lines(result.History), "\n"))
		printLine(strings.Join(report.ShortReport(result), "\n"))
		return nil
	}
	if err := os.WriteFile(c.Out, []byte(result.Picture().SVG()), 0o644); err != nil {
		return usageError{fmt.Errorf("write the picture: %w", err)}
	}
	fmt.Println(relative(c.Out))
	return nil
}

// resolveNames replaces the name of a scenario by its files. Several systems may have that name.
func (c *showCommand) resolveNames() {
	if len(c.Paths) != 1 {
		return
	}
	if _, err := os.Stat(c.Paths[0]); err == nil {
		return
	}
	all, _ := selection{}.load() // choose reports the error
	name := relative(c.Paths[0])
	var files []string
	for _, s := range all.loaded {
		if s.Name() == name {
			files = append(files, s.File)
		}
	}
	if len(files) > 0 {
		c.Paths, c.Match = files, "^"+regexp.QuoteMeta(name)+"$"
	}
}
