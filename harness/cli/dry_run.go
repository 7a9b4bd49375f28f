package cli

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"os"

	"lostreply/harness/internal/runner/prepare"
	"lostreply/harness/internal/try"
	"lostreply/harness/internal/try/render"
)

// dryRun prints what each job does without a fault.
func (c *tryCommand) dryRun(ctx context.Context, options try.Options) error {
	run := func(shared *prepare.Shared) ([]render.Preview, error) { return try.DryRun(ctx, shared, options) }
	previews, err := withNarrator(ctx, &options, c.JSON, c.Fresh, run)
	if len(previews) == 0 {
		return err
	}
	if c.JSON {
		return cmp.Or(json.NewEncoder(os.Stdout).Encode(previews), err)
	}
	fmt.Print(render.Printer{Folder: options.Folder, Verbose: c.Verbose}.DryRun(previews))
	return err
}
