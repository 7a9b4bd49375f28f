package cli

import (
	"fmt"
	"os"

	"lostreply/harness/internal/report"
)

// diffCommand shows what changed between two evidence files (scenario results saved as golden files), or two
// directories of them.
type diffCommand struct {
	Old string `arg:"" help:"An evidence file, or a directory of them."`
	New string `arg:"" help:"The file or directory to compare it with."`
}

func (c *diffCommand) Run() error {
	changes, files, err := report.DiffPaths(c.Old, c.New)
	if err != nil {
		return usageError{err}
	}
	for _, line := range changes {
		printLine(line)
	}
	if len(changes) > 0 {
		return status(exitFailed)
	}
	fmt.Fprintf(os.Stderr, "equal: %s of %s and %s\n", pluralise(files, "file"), c.Old, c.New)
	return nil
}
