package cli

import (
	"errors"
	"fmt"

	"lostreply/harness/check"
	"lostreply/harness/internal/report"
)

// joinCommand merges the results of `run --shard` into one verdict.
type joinCommand struct {
	Folder      string `arg:"" help:"A directory that contains the --out directory of each shard."`
	outputFlags `embed:""`
	NoSkips     bool `help:"Exit with status 3 if a scenario is skipped."`
	Verbose     bool `short:"v" help:"List every fault of a search."`
}

func (c *joinCommand) Run() error {
	shards, err := readShards(c.Folder)
	if err != nil {
		return usageError{err}
	}
	if len(shards) == 0 {
		return usageError{fmt.Errorf("%s has no result of a shard: give the directory that contains the --out "+
			"directories of `run --shard`", c.Folder)}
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
	var last lastRun
	for _, result := range results {
		summary.add(result)
		reporters.addResult(last.add(result))
	}
	last.save()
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
