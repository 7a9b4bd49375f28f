package cli

import (
	"errors"
	"fmt"
	"io/fs"

	"lostreply/harness/check"
	"lostreply/harness/internal/report"
	"lostreply/harness/internal/try/project"
	"lostreply/harness/internal/try/render"
)

// joinCommand merges the results of `run --shard` or `try --shard` into one verdict.
type joinCommand struct {
	Folder      string `arg:"" help:"A directory that contains the --out directory of each shard."`
	outputFlags `embed:""`
	NoSkips     bool `help:"Exit with status 3 if a scenario is skipped."`
	Verbose     bool `short:"v" help:"List every fault of a search."`
	JSON        bool `name:"json" help:"Print the findings of try as JSON."`
}

func (c *joinCommand) Run() error {
	shards, err := readShards(c.Folder)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return usageError{err}
	}
	if len(shards) > 0 {
		return c.joinRun(shards)
	}
	result, err := render.Join(c.Folder)
	if err != nil {
		return err
	}
	if len(c.Format) > 0 || c.Out != "" {
		return usageError{errors.New("--format and --out are for the shards of run: for those of try, use --json")}
	}
	return resultPrinter{asJSON: c.JSON, dir: project.FindDir()}.print(result)
}

func (c *joinCommand) joinRun(shards []*shardResults) error {
	if c.JSON {
		return usageError{errors.New("--json is for the shards of try: use --format json")}
	}
	results, end, err := joinShards(shards)
	if err != nil {
		return usageError{err}
	}
	rerun := report.Rerun{Command: commandName(), Variant: shards[0].Variant}
	reporters, err := c.open(report.Options{Verbose: c.Verbose, Rerun: rerun})
	if err != nil {
		return err
	}
	summary := tally{Summary: check.Summary{NotRun: end.NotRun}}
	for _, result := range results {
		summary.add(result)
		reporters.addResult(result)
	}
	if end.NotRun > 0 {
		end.Notes = []string{fmt.Sprintf("%s did not run in every shard", pluralise(end.NotRun, "scenario"))}
	}
	if summary.selectsNoFault() {
		end.Notes = append(end.Notes, noFaultSelected)
	}
	if end.Error != "" {
		err = errors.New(end.Error)
		printError(err)
	}
	if closeErr := reporters.close(end); closeErr != nil {
		return closeErr
	}
	return summary.exitStatus(err, c.NoSkips)
}
