package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"

	"lostreply/harness/check"
	"lostreply/harness/report"
	"lostreply/harness/variant/mutation"
)

// variantsCommand runs each variant against the scenarios that must catch it.
type variantsCommand struct {
	Targets  []string `arg:"" optional:"" name:"target" help:"Scenario files, folders, or names of systems. Default: the folder 'scenarios'."`
	Match    string   `name:"run" help:"Only variants whose SYSTEM/NAME matches this regular expression." placeholder:"REGEX"`
	Tag      []string `help:"Only scenarios with one of these tags, and the variants that they catch." placeholder:"TAG"`
	Full     bool     `help:"Run all scenarios against each variant, not only those that it names. This finds every check that catches it, and excuses in unfailed.yaml that are not needed."`
	Parallel int      `help:"Run N scenarios at once. Default: two for each CPU core." placeholder:"N"`
	Out      string   `help:"Also write the table to variants.html in this folder." placeholder:"DIR" type:"path"`
}

func (c *variantsCommand) Run(ctx context.Context) error {
	if err := checkParallel(c.Parallel); err != nil {
		return err
	}
	plan, err := c.plan()
	if err != nil {
		return err
	}
	if err := ensureWritable("--out", c.Out); err != nil {
		return err
	}
	run := &variantsRun{plan: plan, tally: mutation.Tally{}, table: mutation.NewTable(os.Stdout, plan.variants)}
	err = run.run(ctx, parallelOrDefault(c.Parallel))
	if ctx.Err() != nil {
		return status(exitInterrupted)
	}
	if err != nil {
		return err
	}
	return run.finish(c.Out)
}

// finish prints the results of the checks, writes the page, and returns the exit status.
func (r *variantsRun) finish(folder string) error {
	coverage := r.coverage.Report(r.plan.excuses, r.plan.notChosen, r.plan.complete && r.skipped == 0)
	summary := mutation.Summary(r.tally, coverage)
	fmt.Print(coverage.Listing(r.plan.complete))
	fmt.Print(r.plan.note())
	fmt.Println(summary)
	if folder != "" {
		page := mutation.Page{Rows: r.rows, Coverage: coverage, Complete: r.plan.complete, Summary: summary}
		if err := writePage(filepath.Join(folder, "variants.html"), page); err != nil {
			return err
		}
	}
	hasGaps := r.plan.complete && coverage.HasGaps()
	switch {
	case r.tally[mutation.Survived] > 0, r.clean.Failed > 0, hasGaps:
		return status(exitFailed)
	case r.tally[mutation.Inconclusive] > 0, r.clean.Verdict() == check.Inconclusive && r.cleanRuns+r.skipped > 0:
		return status(exitInconclusive)
	}
	return nil
}

func writePage(path string, page mutation.Page) (err error) {
	file, err := os.Create(path)
	if err != nil {
		return fmt.Errorf("write the page of variants: %w", err)
	}
	defer func() { err = errors.Join(err, file.Close()) }()
	return page.Write(file)
}

// addCleanRun counts the result of a clean run: a run without a variant. It prints a result that did not pass, because
// such a scenario proves nothing by failing against a variant.
func (r *variantsRun) addCleanRun(run mutation.Run) {
	r.clean = r.clean.Plus(report.Count(run.Result))
	r.coverage.Add(run, mutation.Clean, true) // true: the scenario was written for the clean build
	if run.Result.Skipped != "" {
		r.skipped++
		fmt.Printf("skip %s: %s\n", run.Result.Scenario, run.Result.Skipped)
		return
	}
	r.cleanRuns++
	if run.Result.Verdict != check.Pass {
		fmt.Println("the unchanged system does not pass:")
		report.NewText(os.Stdout, report.Options{}).Result(run.Result)
	}
}
