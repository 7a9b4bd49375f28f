package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"

	"lostreply/harness"
	"lostreply/harness/check"
	"lostreply/harness/report"
	"lostreply/harness/scenario"
)

// summaryFile is the generated page of cases and results.
const summaryFile = "SUMMARY.md"

// evidenceCommand runs scenarios and compares their evidence with what is committed, or writes it.
type evidenceCommand struct {
	selection `embed:""`
	runFlags  `embed:""`
	Write     bool   `help:"Write the evidence instead of comparing."`
	Into      string `help:"Compare with, or write to, this folder instead of the systems' own." placeholder:"DIR" type:"path"`
}

// evidenceRun is the progress of the command, and its results.
type evidenceRun struct {
	command *evidenceCommand
	folders map[string]string             // of evidence, by scenario file
	preFix  map[string]*scenario.Scenario // see evidenceCommand.preFix
	results []report.Result
	equal   int
	differ  int
	missing int      // files that are not committed yet
	skipped int      // scenarios that this machine can't run
	failing []string // scenarios that fail and should not
	stale   []string // committed files without a scenario
	trouble []error
}

// Run is called by the command line.
func (c *evidenceCommand) Run(ctx context.Context) error {
	chosen, err := c.load()
	if err != nil {
		return err
	}
	if err := c.against(&chosen); err != nil {
		return err
	}
	if c.Write {
		if err := writable(c.Into); err != nil {
			return usageError{fmt.Errorf("--into %s: %w", c.Into, err)}
		}
	}
	gathering := &evidenceRun{
		command: c, folders: c.folders(chosen.loaded), preFix: c.preFix(&chosen),
	}
	reported, err := c.each(ctx, chosen, gathering.take)
	if ctx.Err() != nil {
		return status(exitInterrupted)
	}
	if err != nil {
		return err
	}
	if len(c.Paths) == 0 && c.Into == "" && c.Match == "" && len(c.Tag) == 0 && c.Shard == "" {
		gathering.page()
	}
	if c.Into == "" {
		gathering.orphans(chosen)
	}
	if err := errors.Join(gathering.trouble...); err != nil {
		return err
	}
	return gathering.conclude(reported)
}

// folders gives the evidence folder of each scenario, by the scenario's file. Two systems may have the same name, so
// the name can't be the key.
func (c *evidenceCommand) folders(scenarios []*scenario.Scenario) map[string]string {
	folders := map[string]string{}
	for _, each := range scenarios {
		folders[each.File] = each.Under.EvidenceFolder()
		if c.Into != "" {
			folders[each.File] = filepath.Join(c.Into, each.Under.Name.Value)
		}
	}
	return folders
}

// preFix adds a second run to each scenario that was written for a bug: the same scenario, against the variant with
// that bug. It returns the added scenarios by resultKey. With --into or --variant, it adds nothing, because that
// compares whole builds.
func (c *evidenceCommand) preFix(chosen *selected) map[string]*scenario.Scenario {
	added := map[string]*scenario.Scenario{}
	if c.Into != "" || c.Variant != "" {
		return added
	}
	var all []*scenario.Scenario
	for _, each := range chosen.scenarios {
		all = append(all, each)
		if before := each.BeforeTheFix(); before != nil {
			added[resultKey(before.File, before.Name(), before.Variant.Value)] = before
			all = append(all, before)
		}
	}
	chosen.scenarios = all
	return added
}

func resultKey(file, name, variant string) string { return file + "\x00" + name + "\x00" + variant }

// take compares or writes the evidence of one result. It never writes an inconclusive result. It writes a failed one
// only with --into, or if the scenario must fail because it runs against the old bug: otherwise, the committed failure
// would count as correct from then on.
func (e *evidenceRun) take(r report.Result) {
	before := e.preFix[resultKey(r.File, r.Scenario, r.Variant)]
	path := filepath.Join(e.folders[r.File], report.FileName(r.Scenario)+".txt")
	if before == nil {
		e.results = append(e.results, r)
	} else {
		path = strings.TrimSuffix(path, ".txt") + preFixEnd
	}
	if r.Skipped != "" {
		e.skipped++
		fmt.Printf("skip %s: %s\n", r.Scenario, r.Skipped)
		return
	}
	failing := r.Verdict == check.Fail && before == nil && e.command.Into == ""
	if r.Verdict == check.Inconclusive || failing {
		text := report.NewText(os.Stdout)
		text.Again = e.command.again()
		if before != nil {
			text.Again.Variant = r.Variant
		}
		text.Result(r)
	}
	if r.Verdict == check.Inconclusive {
		e.trouble = append(e.trouble, fmt.Errorf("%s is inconclusive: no evidence", r.Scenario))
		return
	}
	if before != nil {
		if err := harness.ShowsItsBug(r, before); err != nil {
			e.trouble = append(e.trouble, err)
			return
		}
	}
	if failing {
		e.failing = append(e.failing, r.System+"/"+r.Scenario)
		if e.command.Write {
			return
		}
	}
	e.file(path, r.File, report.Evidence(r), report.Difference)
}

// page writes or compares SUMMARY.md.
func (e *evidenceRun) page() {
	if e.command.Write && len(e.failing)+len(e.trouble) > 0 {
		fmt.Printf("%s was not updated: some scenarios did not pass\n", summaryFile)
		return
	}
	e.file(summaryFile, "", report.Page(e.results), func(old, new []byte) []string {
		return check.Changes(strings.Split(string(old), "\n"), strings.Split(string(new), "\n"))
	})
}
