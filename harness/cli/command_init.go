package cli

import (
	"context"
	"fmt"

	"lostreply/harness/internal/report"
	"lostreply/harness/internal/runner/prepare"
	"lostreply/harness/internal/try"
)

// initCommand writes system.yaml and a first searching scenario for each job.
type initCommand struct {
	systemFlags `embed:""`
}

func (c *initCommand) Run(ctx context.Context) error {
	options, err := c.options(false)
	if err != nil {
		return usageError{err}
	}
	files, err := withNarrator(ctx, &options, false, c.Fresh, func(shared *prepare.Shared) (try.Initialized, error) {
		return try.Init(ctx, shared, options)
	})
	if err != nil {
		return err
	}
	fmt.Println()
	for _, file := range files.Kept {
		fmt.Println("kept   " + file)
	}
	for _, file := range files.Written {
		fmt.Println("wrote  " + file)
	}
	for _, file := range files.Unchecked {
		fmt.Println(file + " has no check yet, so it can't run. Add one: see its comments")
	}
	for _, note := range files.Notes {
		fmt.Println("note   " + note)
	}
	run := commandName()
	if c.Out != "" {
		run += " " + report.ShellWord(c.Out)
	}
	fmt.Printf("\nA draft's checks restate runs without a fault. Adjust them, and then search:  %s\n", run)
	return nil
}
