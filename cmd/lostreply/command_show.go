package main

import (
	"context"
	"fmt"
	"os"

	"lostreply/harness/report"
)

// showCommand runs one scenario and draws what happened.
type showCommand struct {
	selection `embed:""`
	runFlags  `embed:""`
	Out       string `help:"Write the picture to this file. Default: SCENARIO.svg." placeholder:"FILE" type:"path"`
}

// Run exits with status 0 even if the scenario fails.
func (c *showCommand) Run(ctx context.Context) error {
	chosen, err := c.choose(c.selection)
	if err != nil {
		return err
	}
	if len(chosen.scenarios) != 1 {
		return usageError{fmt.Errorf("a picture shows one scenario, but %d are selected: name one file, or use --run",
			len(chosen.scenarios))}
	}
	var result report.Result
	if _, err := c.runScenarios(ctx, chosen, func(r report.Result) { result = r }); err != nil {
		return err
	}
	if result.Skipped != "" {
		return fmt.Errorf("there is nothing to show: %s was skipped: %s", result.Scenario, result.Skipped)
	}
	if c.Out == "" {
		c.Out = report.FileName(result.Scenario) + ".svg"
	}
	if err := os.WriteFile(c.Out, []byte(result.Picture().SVG()), 0o644); err != nil {
		return usageError{fmt.Errorf("write the picture: %w", err)}
	}
	fmt.Println(relative(c.Out))
	return nil
}
