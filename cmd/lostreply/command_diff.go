package main

import (
	"fmt"
	"os"

	"lostreply/harness/report"
)

// diffCommand shows what changed between two evidence files or folders.
type diffCommand struct {
	Old string `arg:"" help:"An evidence file, or a folder of them. With --format html: a folder that 'run --out' wrote."`
	New string `arg:"" help:"The file or folder to compare it with."`

	Format string `enum:"text,html" default:"text" help:"text lists the changed lines. html draws each changed scenario, before and after."`
}

func (c *diffCommand) Run() error {
	if c.Format == "html" {
		changed, err := report.CompareHTML(os.Stdout, c.Old, c.New)
		switch {
		case err != nil:
			return usageError{err}
		case changed > 0:
			return status(exitFailed)
		}
		return nil
	}
	changes, files, err := report.DiffPaths(c.Old, c.New)
	if err != nil {
		return usageError{err}
	}
	for _, line := range changes {
		fmt.Println(line)
	}
	if len(changes) > 0 {
		return status(exitFailed)
	}
	fmt.Fprintf(os.Stderr, "equal: %s of %s and %s\n", pluralise(files, "file"), c.Old, c.New)
	return nil
}
