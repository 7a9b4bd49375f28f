package cli

import (
	"context"
	"errors"
	"fmt"
	"os"
	"slices"
	"strconv"
	"strings"

	"lostreply/harness/check"
	"lostreply/harness/internal/items"
	"lostreply/harness/internal/known"
	"lostreply/harness/internal/report"
	"lostreply/harness/internal/search"
	"lostreply/harness/scenario"
)

// acceptCommand records the failures of an earlier run as known. It first repeats the run of each, with exact timers.
type acceptCommand struct {
	What   []string `arg:"" optional:"" help:"Numbers of failures, scenarios or their directories, or the --out directory or JSON report of a run. Default: all failures of the last run."`
	Reason string   `help:"Why they are accepted, such as the number of an issue." placeholder:"TEXT"`
	Flaky  bool     `help:"Mark their faults as flaky, so that they may also pass, or have the values that they had before."`

	Parallel int `help:"Repeat N faults concurrently. Default: by cores and memory." placeholder:"N"`
}

// acceptance is what the command does for one scenario.
type acceptance struct {
	scenario *scenario.Scenario
	cases    []string // of the scenario's file
	pending  []known.Addition
	changes  known.Changes
}

// knownFile is the change of one scenario file's known failures.
type knownFile struct {
	path string
	// renamed is before, with the new names of the faults.
	before, renamed, after []known.Entry
}

func (c *acceptCommand) Run(ctx context.Context) error {
	choice := known.Choice{Reason: c.Reason, IsFlaky: c.Flaky}
	var paths []string
	for _, word := range c.What {
		if number, err := strconv.Atoi(word); err == nil {
			choice.Failures = append(choice.Failures, number)
		} else {
			paths = append(paths, word)
		}
	}
	results, err := earlierResults(paths)
	if err == nil {
		err = checkBuildOf(results)
	}
	if err == nil {
		results, err = withFailures(results, choice.Failures)
	}
	if err := errors.Join(err, checkParallel(c.Parallel)); err != nil {
		return usageError{err}
	}
	var all []*acceptance
	var left []string
	for _, r := range results { // nothing is written unless all can be accepted
		s, cases, err := scenarioOf(r)
		if err != nil {
			return usageError{err}
		} else if s == nil {
			continue
		}
		each := &acceptance{scenario: s, cases: cases}
		if r.Known != nil {
			each.pending, each.changes = r.Known.Split(s.Known, choice)
		}
		if err := c.requireReason(each.pending); err != nil {
			return usageError{err}
		}
		all = append(all, each)
		left = append(left, unacceptable(r)...)
	}
	refused, err := c.repeat(ctx, items.Filter(all, func(a *acceptance) bool { return len(a.pending) > 0 }))
	if ctx.Err() != nil {
		return status(exitInterrupted)
	} else if err != nil {
		return err
	}
	files, err := changedFiles(all, choice)
	if err != nil {
		return usageError{err}
	}
	return writeKnown(files, append(refused, left...))
}

// checkBuildOf refuses the results of another build. Their faults may have other names here, and would look gone or fixed.
func checkBuildOf(results []report.Result) error {
	for _, r := range results {
		remedy := fmt.Sprintf("accept it with that build, or first run `%s run %s`", commandName(), report.ShellWord(relative(r.File)))
		if err := checkBuild(r.Build, "that run of "+r.Scenario, remedy); err != nil {
			return err
		}
	}
	return nil
}

// requireReason returns an error if one of the additions would get no reason, although its value has an entry. That entry's
// reason would file a new bug under an old one.
func (c *acceptCommand) requireReason(pending []known.Addition) error {
	at := slices.IndexFunc(pending, func(a known.Addition) bool { return a.NeedsReason })
	if at < 0 || c.Reason != "" {
		return nil
	}
	a := pending[at]
	return fmt.Errorf("failure %d (%s was %s) is known only under other kinds of fault, so it may be a new bug. "+
		"Read its story, and fix it or accept it with --reason", a.Failure, a.Check, check.Shorten(a.Was))
}

// repeat runs the pending additions again, and moves them into the changes. It returns why some are not accepted.
func (c *acceptCommand) repeat(ctx context.Context, all []*acceptance) (refused []string, err error) {
	if len(all) == 0 {
		return nil, nil
	}
	var scenarios []*scenario.Scenario
	for _, each := range all {
		scenarios = append(scenarios, each.scenario)
	}
	flags := runFlags{Parallel: c.Parallel}
	err = flags.withRunner(ctx, scenarios, func(tests *search.Runner, view *overview) error {
		for _, each := range all {
			progress.above(func() { logToStderr("repeating the failures of " + each.scenario.Name() + ", to confirm them") })
			view.update(each.scenario, nil)
			repeated := tests.Repeat(ctx, each.scenario, each.pending, c.Flaky)
			view.update(each.scenario, &report.Result{Verdict: check.Pass})
			each.changes.Add = append(each.changes.Add, repeated.Add...)
			refused = append(refused, repeated.Refused...)
		}
		return nil
	})
	return refused, err
}

// changedFiles applies the changes to the files as they are now, since the user may have edited one during the repeats.
func changedFiles(all []*acceptance, choice known.Choice) (files []*knownFile, _ error) {
	for _, each := range all {
		path := known.FileOf(each.scenario.File)
		at := slices.IndexFunc(files, func(f *knownFile) bool { return f.path == path })
		if at < 0 {
			entries, problems := known.Read(path)
			if len(problems) > 0 {
				return nil, fmt.Errorf("%s has become invalid meanwhile: `%s lint` says why", path, commandName())
			}
			hasCase := func(e known.Entry) bool { return slices.Contains(each.cases, e.Case) }
			at = len(files)
			kept := items.Filter(entries, hasCase)
			files = append(files, &knownFile{path: path, before: entries, renamed: entries, after: kept})
		}
		file, matrixCase := files[at], each.scenario.MatrixCase()
		file.renamed = each.changes.Renamed(file.renamed, matrixCase)
		file.after = each.changes.Apply(each.changes.Renamed(file.after, matrixCase), choice)
	}
	return files, nil
}

// withFailures returns the results that have one of the numbered failures, or all if there are no numbers.
func withFailures(results []report.Result, numbers []int) ([]report.Result, error) {
	if len(numbers) == 0 {
		return results, nil
	}
	var all []int
	for _, r := range results {
		all = append(all, r.Failures()...)
	}
	for _, number := range numbers {
		if len(all) == 0 {
			return nil, fmt.Errorf("there is no failure %d, as that run has no new failure", number)
		} else if !slices.Contains(all, number) {
			return nil, fmt.Errorf("there is no failure %d: that run has %d to %d", number, slices.Min(all), slices.Max(all))
		}
	}
	return items.Filter(results, func(r report.Result) bool {
		return slices.ContainsFunc(r.Failures(), func(number int) bool { return slices.Contains(numbers, number) })
	}), nil
}

// scenarioOf returns the scenario of a result, and the cases of its file. It returns nil for a result that says nothing
// about known failures, and an error for one that may not describe the scenario as it is.
func scenarioOf(r report.Result) (_ *scenario.Scenario, cases []string, _ error) {
	if r.Skipped != "" {
		return nil, nil, nil
	}
	file := relative(r.File)
	if _, err := os.Stat(file); err != nil {
		return nil, nil, fmt.Errorf("the run had the scenario %s, which does not exist: run accept in the directory of that run", file)
	}
	_, suite, err := loadTarget(file)
	if err != nil {
		return nil, nil, err
	}
	for _, each := range suite.Scenarios {
		cases = append(cases, each.MatrixCase())
	}
	again := fmt.Sprintf("`%s run %s`", commandName(), report.ShellWord(file))
	at := slices.IndexFunc(suite.Scenarios, func(s *scenario.Scenario) bool { return s.Name() == r.Scenario })
	switch {
	case at < 0 || suite.Scenarios[at].Version != r.Version:
		return nil, nil, fmt.Errorf("%s has changed since that run: first run %s", file, again)
	case !isOriginal(suite.Scenarios[at]):
		return nil, nil, nil
	case suite.Scenarios[at].Variant.Value != r.Variant:
		return nil, nil, fmt.Errorf("that run of %s had --variant %s, whose failures can't be accepted: first run %s",
			r.Scenario, r.Variant, again)
	}
	suite.Scenarios[at].Day = r.Day.Time()
	return suite.Scenarios[at], cases, nil
}

// unacceptable describes what keeps a result from passing although all its failures are accepted.
func unacceptable(r report.Result) (lines []string) {
	for _, e := range r.Entries {
		isAdded := func(a known.Addition) bool { return a.Failure == e.Failure }
		switch {
		case e.Kind == report.Inconclusive, e.Kind == report.Check && e.Line.Verdict == check.Inconclusive:
			lines = append(lines, fmt.Sprintf("%s is inconclusive, which can't be accepted: %s%s", r.Scenario, e.Text, e.Line.Title))
		case e.Kind != report.Check || e.Line.Verdict != check.Fail:
		case r.Known == nil || !e.IsAboutFile && !slices.ContainsFunc(r.Known.Add, isAdded):
			lines = append(lines, fmt.Sprintf("%s has a failure that can't be accepted, as it is no check of a "+
				"conclusive run: %s", r.Scenario, e.Line.Title))
		}
	}
	if r.Search != nil && !r.HasSearched() && r.Known != nil && len(r.Known.Add) > 0 {
		printf("note %s has failed without a fault, so its faults have yet to run\n", r.Scenario)
	}
	return lines
}

// writeKnown writes the files that have changed. left describes what remains, which is an error if nothing has changed.
func writeKnown(files []*knownFile, left []string) error {
	changed := items.Without(files, func(f *knownFile) bool { return slices.Equal(f.before, f.after) })
	if len(changed) == 0 && len(left) > 0 {
		return usageError{errors.New(strings.Join(left, "\n"))}
	} else if len(changed) == 0 {
		fmt.Println("nothing to accept: that run has no new failure, and no known one is fixed")
	}
	for _, f := range changed {
		if err := known.Write(f.path, f.after); err != nil {
			return usageError{fmt.Errorf("write the known failures: %w", err)}
		}
		removed := known.Missing(f.renamed, f.after)
		for _, e := range removed {
			printf("removed: %s was %s (%s)\n", e.Check, check.Shorten(e.Was), e.Fault)
		}
		if len(f.after) == 0 {
			printf("deleted %s, as no known failure is left\n", f.path)
			continue
		}
		counts := fmt.Sprintf("%d added, %d removed", len(known.Missing(f.after, f.renamed)), len(removed))
		if renamed := known.Missing(f.renamed, f.before); len(renamed) > 0 {
			counts += fmt.Sprintf(", %d renamed", len(renamed))
		}
		printf("wrote %s: %s, %d in all. Review and commit it\n", f.path, counts, len(f.after))
	}
	for _, line := range left {
		printLine("note " + line)
	}
	return nil
}
