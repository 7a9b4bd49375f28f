package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"

	"lostreply/harness/check"
	"lostreply/harness/mutation"
	"lostreply/harness/report"
)

// variantsCommand runs each variant against the scenarios that must catch it.
type variantsCommand struct {
	Targets  []string `arg:"" optional:"" name:"target" help:"Systems by name, scenario files, and folders of them. Default: scenarios."`
	Match    string   `name:"run" help:"Only variants whose SYSTEM/NAME matches this regular expression." placeholder:"REGEX"`
	Tag      []string `help:"Only scenarios with one of these tags, and the variants that they catch." placeholder:"TAG"`
	Full     bool     `help:"Run every scenario of the system against each variant. It shows every check that a variant breaks, and wrong excuses."`
	Parallel int      `help:"How many scenarios run at once. Default (or 0): twice the cores." placeholder:"N"`
	Out      string   `help:"Also write the table to variants.html in this folder." placeholder:"DIR" type:"path"`
}

// Run is called by the command line.
func (c *variantsCommand) Run(ctx context.Context) error {
	if err := validParallel(c.Parallel); err != nil {
		return err
	}
	plan, err := c.plan()
	if err != nil {
		return err
	}
	if err := outWritable(c.Out); err != nil {
		return usageError{err}
	}
	work := &variantsRun{plan: plan, tally: mutation.Tally{},
		table: mutation.NewTable(os.Stdout, plan.variants)}
	err = work.carryOut(ctx, c)
	if ctx.Err() != nil {
		return status(exitInterrupted)
	}
	if err != nil {
		return err
	}
	return work.conclude(c.Out)
}

// conclude prints the results of the checks, writes the page, and returns the exit status.
func (w *variantsRun) conclude(folder string) error {
	account := w.coverage.Account(w.plan.lists, w.plan.others, w.plan.complete && w.skipped == 0)
	summary := mutation.Summary(w.tally, account)
	fmt.Print(account.Listing(w.plan.complete))
	fmt.Print(w.plan.note())
	fmt.Println(summary)
	if folder != "" {
		page := mutation.Page{
			Rows: w.rows, Account: account, Complete: w.plan.complete, Summary: summary,
		}
		if err := writePage(filepath.Join(folder, "variants.html"), page); err != nil {
			return err
		}
	}
	lacking := w.plan.complete && account.Lacks()
	switch {
	case w.tally[mutation.Survived] > 0, w.clean.Failed > 0, lacking:
		return status(exitFailed)
	case w.tally[mutation.Trouble] > 0, w.clean.Verdict() == check.Inconclusive && w.cleanRuns+w.skipped > 0:
		return status(exitInconclusive)
	}
	return nil
}

func writePage(path string, page mutation.Page) (err error) {
	if err := os.MkdirAll(filepath.Dir(path), 0o755); err != nil {
		return fmt.Errorf("write the page of variants: %w", err)
	}
	file, err := os.Create(path)
	if err != nil {
		return fmt.Errorf("write the page of variants: %w", err)
	}
	defer func() { err = errors.Join(err, file.Close()) }()
	return page.Write(file)
}

// takeClean counts the result of a scenario without any variant, and prints it if it did not pass: then, the results
// with variants prove nothing.
func (w *variantsRun) takeClean(each mutation.Run) {
	w.clean = w.clean.Plus(report.Count(each.Result))
	w.coverage.Add(each, mutation.Clean, true)
	if each.Result.Skipped != "" {
		w.skipped++
		fmt.Printf("skip %s: %s\n", each.Result.Scenario, each.Result.Skipped)
		return
	}
	w.cleanRuns++
	if each.Result.Verdict != check.Pass {
		fmt.Println("the unchanged system does not pass:")
		report.NewText(os.Stdout).Result(each.Result)
	}
}
