package cli

import (
	"context"
	"errors"
	"fmt"
	"strings"

	"lostreply/harness/internal/initialize"
	"lostreply/harness/internal/report"
	"lostreply/harness/internal/runner/prepare"
)

// initCommand writes system.yaml and a first searching scenario for each job.
type initCommand struct {
	systemFlags `embed:""`
}

func (c *initCommand) Run(ctx context.Context) error {
	options, err := c.options()
	if err != nil {
		return usageError{err}
	}
	files, err := c.initialize(ctx, options)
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
		printLine("note   " + strings.ReplaceAll(note, "\n", "\n       "))
	}
	run := commandName() + " run --quick"
	if c.Out != "" {
		run += " " + report.ShellWord(c.Out)
	}
	fmt.Printf("\nA draft's checks restate runs without a fault. Adjust them, and then search:  %s\n", run)
	return nil
}

// initialize opens what the runs share, and shows their progress.
func (c *initCommand) initialize(ctx context.Context, options initialize.Options) (_ initialize.Result, err error) {
	narrator := newNarrator()
	defer narrator.startTicker(ctx)()
	shared, err := prepare.Open(prepare.Options{
		Effects: true, Log: narrator.log, Progress: narrator.setTask, Advice: seeDoctor(), SetupCache: setupCache(c.Fresh),
	})
	if err != nil {
		return initialize.Result{}, err
	}
	defer func() { err = errors.Join(err, shared.Close(context.WithoutCancel(ctx))) }()
	if err := shared.RequireSandbox(ctx); err != nil {
		const format = "init needs a sandbox, to isolate your worker from real services and files: %w\n%s"
		return initialize.Result{}, fmt.Errorf(format, err, seeDoctor())
	}
	options.Log, options.Stage = narrator.say, narrator.setStage
	return initialize.Run(ctx, shared, options)
}
