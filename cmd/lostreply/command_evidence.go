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
	Write     bool   `help:"Save the results as the new evidence, instead of comparing them."`
	Into      string `help:"Use this folder instead of each system's evidence folder." placeholder:"DIR" type:"path"`
}

// evidenceRun collects the results of the command evidence.
type evidenceRun struct {
	command *evidenceCommand
	folders map[string]string             // the evidence folder of each scenario file
	preFix  map[string]*scenario.Scenario // see evidenceCommand.addPreFixRuns
	results []report.Result
	equal   int
	differ  int
	missing int      // files that are not committed yet
	skipped int      // scenarios that this machine can't run
	failing []string // scenarios that fail and should not
	stale   []string // committed files without a scenario
	errs    []error
}

func (c *evidenceCommand) Run(ctx context.Context) error {
	chosen, err := c.load()
	if err != nil {
		return err
	}
	if err := c.applyVariant(&chosen); err != nil {
		return err
	}
	if c.Write {
		if err := ensureWritable("--into", c.Into); err != nil {
			return err
		}
	}
	run := &evidenceRun{command: c, folders: c.folders(chosen.loaded), preFix: c.addPreFixRuns(&chosen)}
	reported, err := c.runScenarios(ctx, chosen, run.addResult)
	if ctx.Err() != nil {
		return status(exitInterrupted)
	}
	if err != nil {
		return err
	}
	if len(c.Paths) == 0 && c.Into == "" && c.Match == "" && len(c.Tag) == 0 && c.Shard == "" {
		run.syncSummary() // the summary lists all scenarios, so all must have run
	}
	if c.Into == "" {
		run.findStale(chosen)
	}
	if err := errors.Join(run.errs...); err != nil {
		return err
	}
	return run.finish(reported)
}

// folders gives the evidence folder of each scenario, by the scenario's file. Two systems may have the same name, so
// the name can't be the key.
func (c *evidenceCommand) folders(scenarios []*scenario.Scenario) map[string]string {
	folders := map[string]string{}
	for _, s := range scenarios {
		folders[s.File] = s.System.EvidenceFolder()
		if c.Into != "" {
			folders[s.File] = filepath.Join(c.Into, s.System.Name.Value)
		}
	}
	return folders
}

// addPreFixRuns adds a second run to each scenario that was written for a bug: the same scenario, against its pre-fix
// variant. It returns the added scenarios by resultKey. With --into or --variant it adds nothing: these flags are for
// comparing two builds, so all runs must use the chosen build.
func (c *evidenceCommand) addPreFixRuns(chosen *selected) map[string]*scenario.Scenario {
	added := map[string]*scenario.Scenario{}
	if c.Into != "" || c.Variant != "" {
		return added
	}
	var all []*scenario.Scenario
	for _, s := range chosen.scenarios {
		all = append(all, s)
		if preFix := s.PreFix(); preFix != nil {
			added[resultKey(preFix.File, preFix.Name(), preFix.Variant.Value)] = preFix
			all = append(all, preFix)
		}
	}
	chosen.scenarios = all
	return added
}

func resultKey(file, name, variant string) string { return file + "\x00" + name + "\x00" + variant }

// addResult compares or writes the evidence of one result. It never writes an inconclusive result. It writes a failed
// result only with --into, or for a pre-fix run, which must fail. If it wrote other failures, they would be committed,
// and count as correct from then on.
func (e *evidenceRun) addResult(r report.Result) {
	preFix := e.preFix[resultKey(r.File, r.Scenario, r.Variant)]
	path := filepath.Join(e.folders[r.File], report.FileName(r.Scenario)+".txt")
	if preFix == nil {
		e.results = append(e.results, r)
	} else {
		path = strings.TrimSuffix(path, ".txt") + preFixSuffix
	}
	if r.Skipped != "" {
		e.skipped++
		fmt.Printf("skip %s: %s\n", r.Scenario, r.Skipped)
		return
	}
	failing := r.Verdict == check.Fail && preFix == nil && e.command.Into == ""
	if r.Verdict == check.Inconclusive || failing {
		rerun := e.command.rerun()
		if preFix != nil {
			rerun.Variant = r.Variant
		}
		report.NewText(os.Stdout, report.Options{Rerun: rerun}).Result(r)
	}
	if r.Verdict == check.Inconclusive {
		e.errs = append(e.errs, fmt.Errorf("%s is inconclusive: no evidence", r.Scenario))
		return
	}
	if preFix != nil {
		if err := harness.CheckPreFixResult(r, preFix); err != nil {
			e.errs = append(e.errs, err)
			return
		}
	}
	if failing {
		e.failing = append(e.failing, r.System+"/"+r.Scenario)
		if e.command.Write {
			return
		}
	}
	e.syncFile(path, r.File, report.Evidence(r), report.Difference)
}

// syncSummary writes or compares SUMMARY.md.
func (e *evidenceRun) syncSummary() {
	if e.command.Write && len(e.failing)+len(e.errs) > 0 {
		fmt.Printf("%s was not updated: some scenarios did not pass\n", summaryFile)
		return
	}
	e.syncFile(summaryFile, "", report.SummaryPage(e.results), func(old, new []byte) []string {
		return check.Changes(strings.Split(string(old), "\n"), strings.Split(string(new), "\n"))
	})
}
