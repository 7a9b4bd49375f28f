package cli

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"slices"
	"strings"
	"time"

	"lostreply"
	"lostreply/harness/check"
	"lostreply/harness/internal/report"
	"lostreply/harness/internal/search"
	"lostreply/harness/realtime"
	"lostreply/harness/scenario"
)

// runCommand runs scenarios and prints the results.
type runCommand struct {
	selection   `embed:""`
	runFlags    `embed:""`
	outputFlags `embed:""`
	Repeat      int  `help:"Run each scenario N times. Fail if the runs differ in a check's verdict, or in their named events." default:"1" placeholder:"N"`
	FailFast    bool `help:"Stop all other runs and scenarios at the first new failure."`
	NoSkips     bool `help:"Exit with status 3 if a scenario is skipped."`
	Verbose     bool `short:"v" help:"Print each run in full: SQL, requests and log lines. For a search, list every fault."`

	Quick    bool          `help:"Inject only the faults of a search that find most bugs, for a pull request."`
	Only     []string      `help:"Inject only the faults of a search that have one of these kinds or families, and are at one of these points, programs, tables, keys or services." placeholder:"NAME"`
	Skip     []string      `help:"Like --only, but the faults to leave out." placeholder:"NAME"`
	Time     time.Duration `help:"End each search after this long, such as 10m. A search that is cut short exits with 3." placeholder:"DURATION"`
	Continue bool          `help:"Resume the last search with the same --variant, --only, --skip and --shard. It is refused if a file has changed."`
	Cold     bool          `help:"Start the programs afresh in each run of a search. By default, Node.js and Python are restored from an image of their start." xor:"starts"`
	Restore  bool          `help:"Restore them even in a search that is too short to gain by it." xor:"starts"`
	DryRun   bool          `help:"List the injection points and the kinds of each search, and estimate its time. With -v, list the faults in order."`
}

func (c *runCommand) Run(ctx context.Context) error {
	c.splitsSearches = true
	chosen, err := c.choose(c.selection)
	if err == nil {
		err = c.setSearchOptions(chosen)
	}
	if err != nil {
		return err
	}
	if c.DryRun {
		return c.dryRun(ctx, chosen)
	}
	chosen.scenarios = repeatEach(chosen.scenarios, c.Repeat)
	rerun := c.rerun()
	rerun.Repeat = c.Repeat
	reporters, err := c.open(report.Options{Verbose: c.Verbose, Rerun: rerun})
	if err != nil {
		return err
	}
	shard, err := c.openShard(ctx, chosen)
	if err != nil {
		return err
	}
	var summary tally
	var last lastRun
	runs := &repeats{times: c.Repeat, show: func(r report.Result) {
		r = last.add(r)
		summary.add(r)
		progress.above(func() { reporters.addResult(r) })
		if shard != nil {
			shard.addResult(r)
		}
	}}
	started := realtime.Now()
	c.saveResults, c.outDir = c.Out != "" || c.Verbose, c.Out
	c.searches.OnFailure = func(r report.Result) {
		progress.above(func() { logToStderr(report.Found(r, rerun)) })
	}
	reported, err := c.runScenarios(ctx, chosen, runs.addResult)
	runs.flush()
	if errors.Is(err, search.ErrChanged) {
		return errors.Join(err, reporters.closeFiles())
	} else if errors.Is(err, context.Canceled) {
		err = nil
	}
	last.save()
	notRun := (len(chosen.scenarios) - reported) / c.Repeat
	end := report.End{Notes: c.notes(chosen, notRun, summary), NotRun: notRun, Took: realtime.Since(started)}
	summary.NotRun = notRun
	if err != nil {
		end.Error = err.Error()
		printError(err)
	}
	closeErr := reporters.close(end)
	if shard != nil {
		closeErr = errors.Join(closeErr, shard.save(c.Out, end))
	}
	if closeErr != nil {
		fmt.Fprintln(os.Stderr, closeErr)
		err = errors.Join(err, closeErr)
	}
	if ctx.Err() != nil {
		return status(exitInterrupted)
	}
	return summary.exitStatus(err, c.NoSkips)
}

// setSearchOptions validates the flags that the selection does not, and passes those for searches on.
func (c *runCommand) setSearchOptions(chosen selected) error {
	index, count, _ := parseShard(c.Shard) // the selection has validated it
	c.searches = search.Options{
		Quick: c.Quick, FailFast: c.FailFast, DryRun: c.DryRun, Only: c.Only, Skip: c.Skip, Continue: c.Continue,
		CanAccept: c.Repeat == 1 && !c.DryRun, SavesCheckpoints: true, Build: lostreply.Build(),
		Shard: search.Shard{Index: index, Count: count},
	}
	if c.Cold {
		c.searches.Starts = search.StartsCold
	} else if c.Restore {
		c.searches.Starts = search.StartsRestored
	}
	if c.Time > 0 {
		c.searches.Deadline = realtime.Now().Add(c.Time)
	}
	isForSearch := c.DryRun || c.Continue || c.Time > 0 || len(c.Only)+len(c.Skip) > 0
	switch {
	case c.Repeat < 1:
		return usageError{fmt.Errorf("--repeat %d: expected 1 or more", c.Repeat)}
	case c.Time < 0:
		return usageError{fmt.Errorf("--time %s: expected a positive duration, such as 10m", c.Time)}
	case isForSearch && !slices.ContainsFunc(chosen.scenarios, isSearch):
		return usageError{errors.New("--only, --skip, --time, --continue and --dry-run are for scenarios with the key " +
			"`faults`, and none is selected: to select scenarios, use --run or --tag")}
	case c.Repeat > 1 && (c.Continue || c.Time > 0 || c.FailFast || count > 0 && c.Out != ""):
		return usageError{errors.New("--repeat compares whole runs: leave out --continue, --time, --fail-fast or --shard")}
	case c.DryRun && (c.Continue || c.Out != "" || len(c.Format) > 0):
		return usageError{errors.New("--dry-run has no results: leave out --continue, --out and --format")}
	}
	return nil
}

// openShard returns where the results for `join` are collected, or nil if nobody can join them.
func (c *runCommand) openShard(ctx context.Context, chosen selected) (*shardResults, error) {
	if c.searches.Shard.Count == 0 || c.Out == "" {
		return nil, nil
	}
	edits, _ := exec.CommandContext(ctx, "git", "diff", "HEAD").Output() // there may be no repository
	subject := sha256.Sum256(fmt.Appendln(nil, c.Only, c.Skip, c.Variant, commitOf(ctx), edits))
	shard, err := newShardResults(c.Out, c.searches.Shard, hex.EncodeToString(subject[:8]), chosen.ofAllShards)
	if err == nil {
		shard.Variant, c.searches.OnState = c.Variant, shard.addState
	}
	return shard, err
}

// dryRun prints the plan of each search.
func (c *runCommand) dryRun(ctx context.Context, chosen selected) error {
	chosen.keep(isSearch)
	var stopped tally // of the searches that have no plan
	text := report.NewText(os.Stdout, report.Options{Rerun: c.rerun()})
	_, err := c.runScenarios(ctx, chosen, func(r report.Result) {
		progress.above(func() {
			if !r.HasSearched() {
				stopped.add(r)
				text.Result(r)
				return
			}
			printf("CASE %s :: %s\n  %s\n", r.Scenario, r.Title, strings.Join(report.DryRun(r, c.Verbose), "\n  "))
		})
	})
	if ctx.Err() != nil {
		return status(exitInterrupted)
	} else if err != nil || stopped.Summary == (check.Summary{}) {
		return err
	}
	return stopped.exitStatus(nil, c.NoSkips)
}

// allSkipped is the message printed when every selected scenario was skipped.
const allSkipped = "inconclusive: every scenario was skipped, so nothing was tested"

// noFaultSelected is the message printed when the flags leave no search anything to inject.
const noFaultSelected = "inconclusive: --only and --skip select no fault of any search"

// notes returns messages about the scenarios that did not run.
func (c *runCommand) notes(chosen selected, notRun int, summary tally) []string {
	var notes []string
	if summary.Summary == (check.Summary{Skipped: summary.Skipped}) && summary.Skipped > 0 && notRun == 0 {
		notes = append(notes, allSkipped)
	} else if summary.selectsNoFault() {
		notes = append(notes, noFaultSelected)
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

// tally counts the results of a run.
type tally struct {
	check.Summary
	// unselected counts the searches that were skipped because --only and --skip select none of their faults, and
	// selected counts the other searches.
	selected, unselected int
}

func (t *tally) add(r report.Result) {
	t.Summary = t.Plus(report.Count(r))
	if r.Skipped == search.NothingSelected {
		t.unselected++
	} else if r.Search != nil {
		t.selected++
	}
}

// selectsNoFault reports whether the flags match nothing at all, as after a typo.
func (t *tally) selectsNoFault() bool { return t.unselected > 0 && t.selected == 0 }

// exitStatus returns nil or a status. noSkips does not apply to a search that the flags have left out.
func (t *tally) exitStatus(runErr error, noSkips bool) error {
	switch {
	case t.Failed > 0:
		return status(exitFailed)
	case runErr != nil, t.Verdict() == check.Inconclusive, t.selectsNoFault(), noSkips && t.Skipped > t.unselected:
		return status(exitInconclusive)
	default:
		return nil
	}
}

// repeats compares the runs of a scenario, for --repeat. All runs must have the same verdict for each check, and the
// same named events. A check may see another value in another run: if its verdict stays the same, that is only a note.
type repeats struct {
	times int
	show  func(report.Result)

	count               int             // number of runs so far
	took                time.Duration   // total duration of the runs
	distinct            []report.Result // one run for each combination of outcome and history
	outcomes, histories map[string]bool
	firstChecks         []string // the checks of the first run
	otherValues         []string // checks of other runs that have the same verdict with another value
}

// repeatEach returns a list in which each scenario appears the given number of times in a row.
func repeatEach(scenarios []*scenario.Scenario, times int) []*scenario.Scenario {
	var all []*scenario.Scenario
	for _, s := range scenarios {
		all = append(all, slices.Repeat([]*scenario.Scenario{s}, times)...)
	}
	return all
}

// addResult records one repetition of a scenario. All repetitions of a scenario must be added consecutively.
func (r *repeats) addResult(result report.Result) {
	if r.times <= 1 {
		r.show(result)
		return
	}
	if r.count == 0 {
		r.distinct, r.took, r.firstChecks, r.otherValues = nil, 0, nil, nil
		r.outcomes, r.histories = map[string]bool{}, map[string]bool{}
	}
	r.count++
	r.took += result.Duration
	checkLines, history := splitEvidence(report.Evidence(result))
	outcome := verdicts(result)
	switch {
	case !r.outcomes[outcome] || !r.histories[history]:
		r.distinct = append(r.distinct, result)
		if r.firstChecks == nil {
			r.firstChecks = checkLines
		}
	case outcome == verdicts(r.distinct[0]):
		r.noteValues(checkLines)
	}
	r.outcomes[outcome], r.histories[history] = true, true
	if r.count == r.times {
		r.flush()
	}
}

// flush reports one repetition for each distinct result of the scenario. The first also gets a check that all
// repetitions agreed.
func (r *repeats) flush() {
	if r.count == 0 {
		return
	}
	first := r.distinct[0]
	first.Attempts, first.Duration = r.count, r.took
	if first.Skipped == "" {
		first.Entries = slices.Concat(first.Entries, r.consistencyEntries(first))
	}
	r.show(first)
	for _, other := range r.distinct[1:] {
		r.show(other)
	}
	r.count = 0
}

// consistencyEntries returns a check that all repetitions had the same result, preceded by notes.
func (r *repeats) consistencyEntries(first report.Result) []report.Entry {
	tally := func(runs, outcomes, histories int) string {
		return fmt.Sprintf("repeat=%d outcomes=%d histories=%d", runs, outcomes, histories)
	}
	line := check.Line{
		Verdict: check.Pass, Title: "every run the same", Expected: tally(r.times, 1, 1),
		Actual: tally(r.count, len(r.outcomes), len(r.histories)),
	}
	if line.Expected != line.Actual {
		line.Verdict = check.Fail
		for _, other := range r.distinct[1:] {
			line.Difference = append(line.Difference,
				report.Difference(report.Evidence(first), report.Evidence(other))...)
		}
	}
	_, history := splitEvidence(report.Evidence(first))
	sum := sha256.Sum256([]byte(history))
	entries := []report.Entry{{Kind: report.Note, Text: "history " + hex.EncodeToString(sum[:6])}}
	for _, other := range r.otherValues {
		entries = append(entries, report.Entry{Kind: report.Note, Text: "in another run: " + other})
	}
	return append(entries,
		report.Entry{Kind: report.Check, Line: line, At: first.File, After: len(first.History.Events())})
}

// maxOtherValues limits the notes that --repeat prints about checks whose values varied between runs.
const maxOtherValues = 5

// noteValues records the check lines that differ from those of the first run.
func (r *repeats) noteValues(checkLines []string) {
	for _, change := range check.Changes(r.firstChecks, checkLines) {
		line, added := strings.CutPrefix(change, "+ ")
		line = strings.TrimSpace(line)
		if added && len(r.otherValues) < maxOtherValues && !slices.Contains(r.otherValues, line) {
			r.otherValues = append(r.otherValues, line)
		}
	}
}

// verdicts returns the verdict of each check, and the verdict of the run.
func verdicts(result report.Result) string {
	var text strings.Builder
	for _, entry := range result.Entries {
		switch entry.Kind {
		case report.Check:
			fmt.Fprintln(&text, entry.Line.Word(), entry.Line.Title)
		case report.Inconclusive:
			fmt.Fprintln(&text, check.Inconclusive)
		}
	}
	fmt.Fprintln(&text, result.Verdict)
	return text.String()
}

// splitEvidence separates the events in an evidence file from everything else.
func splitEvidence(evidence []byte) (checkLines []string, history string) {
	var events strings.Builder
	for _, line := range strings.SplitAfter(string(evidence), "\n") {
		word := strings.TrimSpace(line)
		if strings.HasPrefix(word, "events ") || strings.HasPrefix(word, "held ") {
			events.WriteString(line)
		} else {
			checkLines = append(checkLines, word)
		}
	}
	return checkLines, events.String()
}
