package cli

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"lostreply/harness/check"
	"lostreply/harness/internal/input"
	"lostreply/harness/internal/report"
	"lostreply/harness/internal/runner"
	"lostreply/harness/realtime"
	"lostreply/harness/scenario"
)

// summaryFile is the generated page of cases and results.
const summaryFile = "SUMMARY.md"

// evidenceCommand runs scenarios and compares their results with the committed golden files (evidence), or writes those
// files.
type evidenceCommand struct {
	selection   `embed:""`
	runFlags    `embed:""`
	outputFlags `embed:""`
	NoSkips     bool   `help:"Exit with status 3 if a scenario is skipped."`
	Write       bool   `help:"Save the results as the new evidence, instead of comparing them."`
	Into        string `help:"Use this directory instead of each system's evidence directory." placeholder:"DIR" type:"path"`
}

// evidenceRun collects the results of `lostreply evidence`, which checks or updates the scenarios' golden files.
type evidenceRun struct {
	command *evidenceCommand
	dirs    map[string]string             // the evidence directory of each scenario file
	preFix  map[string]*scenario.Scenario // see evidenceCommand.addPreFixRuns
	reports *reports                      // nil without --out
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
	chosen, err := c.choose(c.selection)
	if err != nil {
		return err
	}
	if c.Write {
		if err := ensureWritable("--into", c.Into); err != nil {
			return err
		}
	}
	run := &evidenceRun{command: c, dirs: c.dirs(chosen.loaded), preFix: c.addPreFixRuns(&chosen)}
	if run.reports, err = c.openReports(); err != nil {
		return err
	}
	total, started := len(chosen.scenarios)-len(run.preFix), realtime.Now()
	c.saveResults, c.outDir = c.Out != "", c.Out
	reported, err := c.runScenarios(ctx, chosen, run.addResult)
	if run.reports != nil {
		end := report.End{NotRun: total - len(run.results), Took: realtime.Since(started)}
		if err != nil {
			end.Error = err.Error()
		}
		run.errs = append(run.errs, run.reports.close(end))
	}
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

// openReports makes the reporters that `run` would use, so that one run yields both the verdicts and the evidence. It
// returns nil without --out.
func (c *evidenceCommand) openReports() (*reports, error) {
	switch {
	case c.Out != "":
		return c.open(report.Options{Rerun: c.rerun()})
	case len(c.Format) > 0:
		return nil, usageError{errors.New("--format: evidence prints its own results, so add --out DIR for the file")}
	}
	return nil, nil
}

// dirs maps each scenario's file to its evidence directory. System names are not unique, so they can't be the key.
func (c *evidenceCommand) dirs(scenarios []*scenario.Scenario) map[string]string {
	dirs := map[string]string{}
	for _, s := range scenarios {
		dirs[s.File] = s.System.EvidenceFolder()
		if c.Into != "" {
			dirs[s.File] = filepath.Join(c.Into, s.System.Name.Value)
		}
	}
	return dirs
}

// addPreFixRuns adds a second run for each scenario that tests a fixed bug, against a build with that bug reintroduced.
// It returns the added scenarios by resultKey. It adds nothing with --into or --variant, because all runs must then use
// the chosen build.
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

// addResult compares or writes the evidence of one result. It writes a failed or inconclusive result only
// with --into, or for a pre-fix run, which must fail. If it wrote other failures, they would be committed,
// and count as correct from then on.
func (e *evidenceRun) addResult(r report.Result) {
	preFix := e.preFix[resultKey(r.File, r.Scenario, r.Variant)]
	path := filepath.Join(e.dirs[r.File], report.FileName(r.Scenario)+".txt")
	isReported := preFix == nil && e.reports != nil // a pre-fix run must fail, and is no result of its scenario
	if isReported {
		e.reports.addResult(r)
	}
	if preFix == nil {
		e.results = append(e.results, r)
	} else {
		path = strings.TrimSuffix(path, ".txt") + preFixSuffix
	}
	if r.Skipped != "" {
		e.skipped++
		printf("skip %s: %s\n", r.Scenario, r.Skipped)
		return
	}
	failing := r.Verdict == check.Fail && preFix == nil && e.command.Into == ""
	if (r.Verdict == check.Inconclusive || failing) && !isReported {
		rerun := e.command.rerun()
		if preFix != nil {
			rerun.Variant = r.Variant
		}
		report.NewText(os.Stdout, report.Options{Rerun: rerun}).Result(r)
	}
	if r.Verdict == check.Inconclusive {
		what := "no evidence. With --write --into DIR, its evidence says why"
		if e.command.Write && e.command.Into != "" {
			e.syncFile(path, r.File, report.Evidence(r), report.Difference)
			what = relative(path) + " says why"
		}
		e.errs = append(e.errs, fmt.Errorf("%s is inconclusive: %s", r.Scenario, what))
		return
	}
	if preFix != nil {
		if err := runner.CheckPreFixResult(r, preFix); err != nil {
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
	if e.skipped > 0 {
		printf("skip %s: it lists all scenarios, and some were skipped\n", summaryFile)
		return
	}
	if e.command.Write && len(e.failing)+len(e.errs) > 0 {
		printf("%s was not updated: some scenarios did not pass\n", summaryFile)
		return
	}
	e.syncFile(summaryFile, "", report.SummaryPage(e.results), func(old, new []byte) []string {
		return check.Changes(strings.Split(string(old), "\n"), strings.Split(string(new), "\n"))
	})
}

// syncFile writes fresh to path if --write is given. Otherwise it compares fresh with the file, and prints the
// difference. The parameter source is the scenario's file; it is empty for the summary page.
func (e *evidenceRun) syncFile(path, source string, fresh []byte, difference func(old, new []byte) []string) {
	if e.command.Write {
		err := os.MkdirAll(filepath.Dir(path), 0o755)
		if err == nil {
			err = replaceFile(path, fresh)
		}
		if err != nil {
			e.errs = append(e.errs, fmt.Errorf("write evidence: %w", err))
		}
		return
	}
	committed, err := input.ReadFile(path)
	switch {
	case errors.Is(err, os.ErrNotExist):
		e.missing++
		printf("NEW %s: no evidence yet, write it with `%s`\n", path, e.command.writeCommand(source))
	case err != nil:
		e.errs = append(e.errs, fmt.Errorf("read evidence: %w", err))
	case bytes.Equal(committed, fresh):
		e.equal++
		printf("same %s\n", path)
	default:
		e.differ++
		printf("DIFFERS %s\n", path)
		for _, line := range difference(committed, fresh) {
			printLine("  " + line)
		}
	}
}

// writeCommand is the command line that writes the evidence of a scenario file. It keeps --into and --variant.
func (c *evidenceCommand) writeCommand(source string) string {
	words := []string{commandName(), "evidence --write"}
	if c.Into != "" {
		words = append(words, "--into "+report.ShellWord(relative(c.Into)))
	}
	if c.Variant != "" {
		words = append(words, "--variant "+report.ShellWord(c.Variant))
	}
	if source != "" {
		words = append(words, report.ShellWord(source))
	}
	return strings.Join(words, " ")
}

// finish prints the summary, and returns the exit status.
func (e *evidenceRun) finish(reported int) error {
	for _, path := range e.stale {
		printf("STALE %s: no scenario produces this evidence any more: delete it\n", path)
	}
	if e.command.Write {
		printf("wrote the evidence of %s\n", pluralise(reported-e.skipped-len(e.failing), "scenario"))
		if len(e.failing) > 0 {
			printf("NOT WRITTEN, because it fails: %s: fix that and write again; to keep a failure for "+
				"comparison, write it elsewhere with --into DIR\n", strings.Join(e.failing, ", "))
		}
	} else {
		fmt.Println(e.summary())
	}
	if e.differ+e.missing+len(e.stale)+len(e.failing) > 0 {
		return status(exitFailed)
	}
	if e.skipped == reported {
		fmt.Println(allSkipped)
		return status(exitInconclusive)
	}
	if e.command.NoSkips && e.skipped > 0 {
		return status(exitInconclusive)
	}
	return nil
}

// summary is the last line of a comparison. It omits counts that are 0.
func (e *evidenceRun) summary() string {
	line := fmt.Sprintf("EVIDENCE equal=%d", e.equal)
	for _, total := range []struct {
		name  string
		count int
	}{
		{"differs", e.differ}, {"new", e.missing}, {"stale", len(e.stale)},
		{"failing", len(e.failing)},
	} {
		if total.count > 0 {
			line += fmt.Sprintf(" %s=%d", total.name, total.count)
		}
	}
	if len(e.failing) > 0 {
		line += ": " + strings.Join(e.failing, ", ")
	} else if e.differ > 0 {
		line += ": to accept the changes, add --write"
	}
	return line
}

// preFixSuffix ends the name of an evidence file from before a bug was fixed.
const preFixSuffix = ".pre-fix.txt"

// findStale finds committed evidence whose scenario was renamed or removed. It looks only at systems whose scenarios
// are all loaded.
func (e *evidenceRun) findStale(chosen selected) {
	expected := map[string]bool{}
	for _, s := range chosen.loaded {
		path := filepath.Join(e.dirs[s.File], report.FileName(s.Name()))
		expected[path+".txt"] = true
		if s.PreFix() != nil {
			expected[path+preFixSuffix] = true
		}
	}
	for _, system := range chosen.complete {
		dir := system.EvidenceFolder()
		entries, err := os.ReadDir(dir)
		if err != nil && !errors.Is(err, os.ErrNotExist) {
			e.errs = append(e.errs, fmt.Errorf("look for stale evidence: %w", err))
		}
		for _, entry := range entries {
			path := filepath.Join(dir, entry.Name())
			if strings.HasSuffix(path, ".txt") && !entry.IsDir() && !expected[path] && !slices.Contains(e.stale, path) {
				e.stale = append(e.stale, path)
			}
		}
	}
}
