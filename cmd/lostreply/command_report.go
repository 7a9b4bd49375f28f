package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"lostreply/harness/check"
	"lostreply/harness/report"
	"lostreply/harness/report/bugreport"
	"lostreply/harness/scenario"
)

// reportCommand writes a bug report: a failing scenario as a page for the maintainers of a library.
type reportCommand struct {
	Name     string `arg:"" help:"The failing scenario: its file or its name."`
	runFlags `embed:""`
	Runs     int    `help:"Run it N times, to count how often it fails. Default: 5." default:"5" placeholder:"N"`
	Out      string `help:"Write the report to this file. Default: SCENARIO.md." placeholder:"FILE" type:"path"`
}

func (c *reportCommand) Run(ctx context.Context) error {
	if file := findScenarioFile(c.Name); file != "" {
		c.Name = file
	}
	chosen, err := c.choose(selection{Paths: []string{c.Name}})
	if err != nil {
		return err
	}
	inAnotherFile := func(s *scenario.Scenario) bool { return s.File != chosen.scenarios[0].File }
	if len(chosen.scenarios) == 0 || slices.ContainsFunc(chosen.scenarios, inAnotherFile) || c.Runs < 1 {
		return usageError{errors.New("name exactly one scenario file, and set --runs to 1 or more")}
	}
	s := chosen.scenarios[0] // of a matrix, the first case
	if c.Variant != "" {
		s.Variant.Value = c.Variant
	}
	var failed []report.Result
	chosen.scenarios = repeatEach(chosen.scenarios[:1], c.Runs)
	if _, err := c.runScenarios(ctx, chosen, func(r report.Result) {
		if r.Verdict == check.Fail {
			failed = append(failed, r)
		}
	}); err != nil {
		return err
	}
	if len(failed) == 0 {
		return fmt.Errorf("%s did not fail in %d runs: there is nothing to report", s.Name(), c.Runs)
	}
	page, err := buildBugReport(ctx, s, failed[0])
	if err != nil {
		return usageError{err}
	}
	page.Failures, page.Runs = len(failed), c.Runs
	if c.Out == "" {
		c.Out = report.FileName(s.ID.Value) + ".md"
	}
	if err := os.WriteFile(c.Out, []byte(page.Markdown()), 0o644); err != nil {
		return usageError{fmt.Errorf("write the report: %w", err)}
	}
	fmt.Printf("%s: it failed in %d of %d runs\nIt contains these files. Look for secrets before you send it:\n",
		relative(c.Out), page.Failures, page.Runs)
	for _, file := range page.Files {
		fmt.Println("  " + file.Name)
	}
	return nil
}

func buildBugReport(ctx context.Context, s *scenario.Scenario, failed report.Result) (bugreport.Page, error) {
	system, err := selection{Paths: []string{s.System.Folder}}.load()
	if err != nil {
		return bugreport.Page{}, err
	}
	files, err := bugreport.Gather(s, system.loaded)
	if err != nil {
		return bugreport.Page{}, err
	}
	root, err := bugreport.Root(s)
	if err != nil {
		return bugreport.Page{}, err
	}
	file, err := filepath.Abs(s.File)
	if err != nil {
		return bugreport.Page{}, err
	}
	root += string(filepath.Separator)
	story := report.ShortReport(failed)
	for i := range story { // keep the folders of this machine out of the report
		story[i] = strings.ReplaceAll(story[i], root, "")
	}
	return bugreport.Page{
		Title: failed.Title, Story: story, Picture: failed.Picture().Mermaid(), Scenario: strings.TrimPrefix(file, root),
		Versions: bugreport.Versions(ctx, s, files), Files: files, Binaries: bugreport.Binaries(s),
	}, nil
}
