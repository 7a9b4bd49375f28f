package cli

import (
	"lostreply/harness/internal/try/project"
	"lostreply/harness/internal/try/render"
)

// joinCommand merges the results of `try --shard` into one verdict.
type joinCommand struct {
	Folder string `arg:"" help:"A directory that contains the --out directory of each shard."`
	JSON   bool   `name:"json" help:"Print the findings as JSON."`
}

func (c *joinCommand) Run() error {
	result, err := render.Join(c.Folder)
	if err != nil {
		return err
	}
	return resultPrinter{asJSON: c.JSON, dir: project.FindDir()}.print(result)
}
